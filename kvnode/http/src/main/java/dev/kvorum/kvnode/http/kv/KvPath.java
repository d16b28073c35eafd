package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.Percent;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.metrics.RequestKind;
import io.helidon.http.HttpPrologue;

/**
 * The keyspace and key in a path under {@code /kv/}, parsed from the raw path. Helidon's decoded
 * path is unsuitable: it drops {@code .} and {@code ..}, merges {@code //} and cuts at {@code ;},
 * which are all legal in keys.
 */
public sealed interface KvPath {

  String ROOT = "/kv/";

  /**
   * {@code /kv/{keyspace}}: all keys, or one named by {@code ?key64=}. A trailing slash is allowed
   * only if the query names a range. Otherwise a client whose key is empty by mistake gets all
   * keys.
   */
  record Keyspace(String keyspace) implements KvPath {}

  /** {@code /kv/{keyspace}/{key}}. */
  record Key(String keyspace, byte[] key) implements KvPath {}

  /** Any other path: 404. */
  record Unknown() implements KvPath {}

  /** Whether the query holds the key. */
  static boolean hasKey64(HttpPrologue prologue) {
    return hasParameter(prologue, "key64");
  }

  /** Without parsing the query, which may be malformed. */
  static boolean hasParameter(HttpPrologue prologue, String name) {
    return prologue.hasQuery() && ("&" + prologue.query().rawValue()).contains("&" + name + "=");
  }

  /** Whether a GET or HEAD of this path below {@link #ROOT} is a scan. */
  static boolean isRange(HttpPrologue prologue) {
    String rawPath = prologue.uriPath().rawPath();
    int slash = rawPath.indexOf('/', ROOT.length());
    return (slash < 0 || slash == rawPath.length() - 1 && ScanParameters.arePresentIn(prologue))
        && !hasKey64(prologue);
  }

  /** For any path. */
  static RequestKind kindOf(HttpPrologue prologue) {
    String path = prologue.uriPath().rawPath();
    if (!path.startsWith(ROOT)) {
      return RequestKind.OTHER;
    }
    return switch (prologue.method().text()) {
      case "GET", "HEAD" -> isRange(prologue) ? kindOfListing(prologue) : RequestKind.GET;
      case "PUT" -> RequestKind.PUT;
      // The deletion of a range takes seconds, which would hide the latency of single ones.
      case "DELETE" -> isRange(prologue) ? RequestKind.BATCH : RequestKind.DELETE;
      case "PATCH" -> hasParameter(prologue, "add") ? RequestKind.ADD : RequestKind.TOUCH;
      case "POST" -> isRange(prologue) ? RequestKind.BATCH : RequestKind.OTHER;
      case String _ -> RequestKind.OTHER;
    };
  }

  private static RequestKind kindOfListing(HttpPrologue prologue) {
    return RoutesService.isNamedIn(prologue) ? RequestKind.OTHER : RequestKind.SCAN;
  }

  /** The first segment of the path after a root; empty if there is none. */
  static String keyspaceBelow(HttpPrologue prologue, String root) {
    String path = prologue.uriPath().rawPath();
    int slash = path.indexOf('/', root.length());
    return path.startsWith(root)
        ? path.substring(root.length(), slash < 0 ? path.length() : slash)
        : "";
  }

  static KvPath parse(HttpPrologue prologue) {
    String keyspace = keyspaceBelow(prologue, ROOT);
    if (keyspace.isEmpty()) {
      return new Unknown();
    }
    String rawPath = prologue.uriPath().rawPath();
    int keyStart = ROOT.length() + keyspace.length() + 1;
    return keyStart > rawPath.length()
            || (keyStart == rawPath.length() && ScanParameters.arePresentIn(prologue))
        ? new Keyspace(keyspace)
        : new Key(keyspace, Percent.decode(rawPath, keyStart, ProblemType.BAD_KEY));
  }
}
