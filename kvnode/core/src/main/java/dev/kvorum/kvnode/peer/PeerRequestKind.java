package dev.kvorum.kvnode.peer;

import dev.kvorum.kvnode.log.FeatureLevel;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The kinds of requests between nodes, by the first byte of a request. */
public enum PeerRequestKind {
  /** Work for a client. The second byte says which. */
  FORWARDED(0x01, FeatureLevel.FIRST, Handler.FORWARDS),
  NODE_REPORT(0x81, FeatureLevel.FIRST, Handler.CLUSTER),
  TRANSFER_LEADERSHIP(0x82, FeatureLevel.FIRST, Handler.CLUSTER),
  CLUSTER_MAP(0x83, FeatureLevel.FIRST, Handler.CLUSTER),
  JOIN(0x84, FeatureLevel.FIRST, Handler.CLUSTER),
  FORWARDED_JOIN(0x85, FeatureLevel.FIRST, Handler.CLUSTER),
  PREPARE_LEVEL(0x86, FeatureLevel.LEVEL_REQUESTS, Handler.CLUSTER),
  BOOTSTRAP_STATUS(0x8D, FeatureLevel.LEVEL_REQUESTS, Handler.CLUSTER),
  CLUSTER_VIEW(0x90, FeatureLevel.FIRST, Handler.CLUSTER),
  PING(0x92, FeatureLevel.PINGS, Handler.CLUSTER),
  CUT_HOLD(0x87, FeatureLevel.CUTS, Handler.CUTS),
  CUT_CONFIRM(0x88, FeatureLevel.CUTS, Handler.CUTS),
  CUT_PAGE(0x89, FeatureLevel.CUTS, Handler.CUTS),
  CUT_LEADER(0x8E, FeatureLevel.CUTS, Handler.CUTS),
  CUT_RENEW(0x8F, FeatureLevel.CUTS, Handler.CUTS),
  CUT_RELEASE(0x91, FeatureLevel.CUTS, Handler.CUTS),
  CUT_DECISIONS(0x93, FeatureLevel.CROSS_SHARD_TRANSACTIONS, Handler.CUTS),
  CUT_COMMITS(0x94, FeatureLevel.CROSS_SHARD_TRANSACTIONS, Handler.CUTS),
  SNAPSHOT_LEADER(0x95, FeatureLevel.CROSS_SHARD_TRANSACTIONS, Handler.CUTS),
  SNAPSHOT_HOLD(0x96, FeatureLevel.CROSS_SHARD_TRANSACTIONS, Handler.CUTS),
  SNAPSHOT_SCAN(0x97, FeatureLevel.CROSS_SHARD_TRANSACTIONS, Handler.CUTS),
  INCREMENT_HOLD(0x98, FeatureLevel.FULL_HISTORIES, Handler.CUTS),
  INCREMENT_PAGE(0x99, FeatureLevel.FULL_HISTORIES, Handler.CUTS),
  UNDECIDED_LOCKS(0x9A, FeatureLevel.LOST_SHARDS, Handler.CUTS),
  RECOVERY(0x9B, FeatureLevel.SURVIVORS, Handler.CUTS),

  OVERVIEW(0x8A, FeatureLevel.OVERVIEW, Handler.OVERVIEW),
  COMPARISON_PROPOSE(0x8B, FeatureLevel.COMPARISONS, Handler.COMPARISONS),
  COMPARISON_PAGE(0x8C, FeatureLevel.COMPARISONS, Handler.COMPARISONS),
  GET_VERSION(0xA0, FeatureLevel.LEADERLESS, Handler.LEADERLESS),
  GET_VALUE(0xA1, FeatureLevel.LEADERLESS, Handler.LEADERLESS),
  STORE(0xA2, FeatureLevel.LEADERLESS, Handler.LEADERLESS),
  COMPARE(0xA3, FeatureLevel.LEADERLESS, Handler.LEADERLESS),
  SWEEP(0xA4, FeatureLevel.LEADERLESS, Handler.LEADERLESS),
  READ_JOURNAL(0xA5, FeatureLevel.JOURNALS, Handler.LEADERLESS),
  GET_VALUES(0xA6, FeatureLevel.JOURNALS, Handler.LEADERLESS),
  GET_VERSIONS(0xA7, FeatureLevel.LEADERLESS_GROUPS, Handler.LEADERLESS);

  /** The parts of a node that answer requests. */
  public enum Handler {
    FORWARDS,
    CLUSTER,
    CUTS,
    OVERVIEW,
    COMPARISONS,
    LEADERLESS
  }

  private static final @Nullable PeerRequestKind[] BY_CODE = new PeerRequestKind[1 << Byte.SIZE];

  static {
    for (PeerRequestKind kind : values()) {
      BY_CODE[kind.code] = kind;
    }
  }

  private final int code;
  private final int level;
  private final Handler handler;

  PeerRequestKind(int code, int level, Handler handler) {
    this.code = code;
    this.level = level;
    this.handler = handler;
  }

  /**
   * @throws IllegalArgumentException if this version has no such kind
   */
  public static PeerRequestKind of(byte first) {
    PeerRequestKind kind = BY_CODE[first & 0xff];
    if (kind == null) {
      throw new IllegalArgumentException("request " + (first & 0xff) + ": from a newer version");
    }
    return kind;
  }

  /** Passes each request to the handler of its kind. */
  public static RequestHandler dispatch(Function<Handler, RequestHandler> handlers) {
    return (node, payload, reply) ->
        handlers
            .apply(of(payload.length == 0 ? 0 : payload[0]).handler)
            .handle(node, payload, reply);
  }

  public int code() {
    return code;
  }

  /** A node that doesn't know this feature level ends the connection. */
  public int level() {
    return level;
  }
}
