package dev.kvorum.kvnode.access;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Rights on the keys that begin with a prefix.
 *
 * @param keyspace a name, which need not exist, or {@link #ANY_KEYSPACE}
 * @param prefix empty for all keys
 */
public record Grant(String keyspace, String prefix, List<Right> may) {

  public static final String ANY_KEYSPACE = "*";

  /** In UTF-8. */
  public static final int PREFIX_BYTES_MAX = 256;

  public Grant {
    may = may.stream().distinct().sorted().toList();
  }

  /** As "read and write keys of default that begin with orders/". */
  String words() {
    return "%s keys of %s%s"
        .formatted(
            may.stream().map(Right::text).collect(Collectors.joining(" and ")),
            keyspace.equals(ANY_KEYSPACE) ? "all keyspaces" : keyspace,
            prefix.isEmpty() ? "" : " that begin with " + prefix);
  }
}
