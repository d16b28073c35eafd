package dev.kvorum.kvnode.peer;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The kinds of requests between nodes, by the first byte of a request. */
public enum PeerRequestKind {
  /** Work for a client. The second byte says which. */
  FORWARDED(0x01, Handler.FORWARDS),
  NODE_REPORT(0x81, Handler.CLUSTER),
  TRANSFER_LEADERSHIP(0x82, Handler.CLUSTER),
  CLUSTER_MAP(0x83, Handler.CLUSTER),
  JOIN(0x84, Handler.CLUSTER),
  FORWARDED_JOIN(0x85, Handler.CLUSTER),
  PREPARE_LEVEL(0x86, Handler.CLUSTER),
  BOOTSTRAP_STATUS(0x8D, Handler.CLUSTER),
  CLUSTER_VIEW(0x90, Handler.CLUSTER),
  PING(0x92, Handler.CLUSTER),
  CUT_HOLD(0x87, Handler.CUTS),
  CUT_CONFIRM(0x88, Handler.CUTS),
  CUT_PAGE(0x89, Handler.CUTS),
  CUT_LEADER(0x8E, Handler.CUTS),
  CUT_RENEW(0x8F, Handler.CUTS),
  CUT_RELEASE(0x91, Handler.CUTS),
  CUT_DECISIONS(0x93, Handler.CUTS),
  CUT_COMMITS(0x94, Handler.CUTS),
  SNAPSHOT_LEADER(0x95, Handler.CUTS),
  SNAPSHOT_HOLD(0x96, Handler.CUTS),
  SNAPSHOT_SCAN(0x97, Handler.CUTS),
  INCREMENT_HOLD(0x98, Handler.CUTS),
  INCREMENT_PAGE(0x99, Handler.CUTS),
  UNDECIDED_LOCKS(0x9A, Handler.CUTS),
  RECOVERY(0x9B, Handler.CUTS),
  STANDBY_HOLD(0x9C, Handler.CUTS),
  STANDBY_PAGE(0x9D, Handler.CUTS),

  OVERVIEW(0x8A, Handler.OVERVIEW),
  COMPARISON_PROPOSE(0x8B, Handler.COMPARISONS),
  COMPARISON_PAGE(0x8C, Handler.COMPARISONS),
  GET_VERSION(0xA0, Handler.LEADERLESS),
  GET_VALUE(0xA1, Handler.LEADERLESS),
  STORE(0xA2, Handler.LEADERLESS),
  COMPARE(0xA3, Handler.LEADERLESS),
  SWEEP(0xA4, Handler.LEADERLESS),
  READ_JOURNAL(0xA5, Handler.LEADERLESS),
  GET_VALUES(0xA6, Handler.LEADERLESS),
  GET_VERSIONS(0xA7, Handler.LEADERLESS);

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
  private final Handler handler;

  PeerRequestKind(int code, Handler handler) {
    this.code = code;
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
}
