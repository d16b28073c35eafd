package dev.kvorum.kvnode.meta.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * A member that {@code MetaJson} leaves out while it has the default of its type. A text that lacks
 * it, such as stored data from before the member was added, gets that default.
 */
@JacksonAnnotationsInside
@JacksonInject(useInput = OptBoolean.TRUE)
@Retention(RetentionPolicy.RUNTIME)
public @interface OmittedIfDefault {}
