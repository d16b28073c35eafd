package dev.kvorum.kvnode.cli.local;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * {@code local.json}: how the nodes were last started, for {@code kv local start N} and for the
 * next {@code kv local}.
 *
 * @param tls whether the client and admin ports speak TLS; 0.1.0 doesn't know the member
 */
record LocalSettingsFile(
    int format,
    Ports ports,
    String sync,
    String heap,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean tls) {

  static final int FORMAT = 1;
}
