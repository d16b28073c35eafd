package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content types that a read may ask for. A browser must run none of them: the console's port
 * serves keys too, so a value as HTML, XML, SVG or a script could take an administrator's token.
 *
 * <pre>{@code
 * curl -i 'http://127.0.0.1:8081/kv/default/targets?type=application/json'
 * }</pre>
 */
enum ValueType {
  JSON("application/json", ""),
  BYTES("application/octet-stream", ""),
  YAML("application/yaml", ""),
  TEXT("text/plain", "; charset=utf-8");

  private final String mediaType;
  private final String contentType;

  ValueType(String mediaType, String parameters) {
    this.mediaType = mediaType;
    contentType = mediaType + parameters;
  }

  static ValueType named(String text) {
    for (ValueType type : values()) {
      if (type.mediaType.equals(text)) {
        return type;
      }
    }
    String known =
        Stream.of(values()).map(type -> type.mediaType).collect(Collectors.joining(", "));
    throw QueryParameters.bad(
        "type", "is one of %s; not '%s'.".formatted(known, QueryParameters.quoted(text)));
  }

  HttpResponse.Whole applyTo(HttpResponse.Whole value) {
    List<Header> others =
        value.headers().stream()
            .filter(header -> !header.headerName().equals(HeaderNames.CONTENT_TYPE))
            .toList();
    return new HttpResponse.Whole(value.status(), others, value.body())
        .with(HeaderValues.create(HeaderNames.CONTENT_TYPE, contentType))
        .with(CrossSiteFilter.NO_SNIFF);
  }
}
