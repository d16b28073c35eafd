package dev.kvorum.kvnode.cli.format;

import java.util.Locale;

/** The formats that an import reads: each {@link FileFormat}, and some that no export writes. */
public enum ImportFormat {
  NDJSON,
  CSV,
  TSV,
  /** The JSON of Consul's command line and HTTP API. */
  CONSUL,
  /** The JSON of etcd's command line and HTTP API. */
  ETCD,
  /** A JSON object with a member for each key. */
  OBJECT,
  /** The text that {@code kv scan} prints. */
  SCAN;

  /** Whether the user can choose where the key and the value are. */
  boolean hasColumns() {
    return this == NDJSON || this == CSV || this == TSV;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
