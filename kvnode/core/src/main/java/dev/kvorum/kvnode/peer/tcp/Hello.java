package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import java.util.Optional;

/**
 * The first frame on a connection, in both directions.
 *
 * @param expected the node that the sender expects; a probe or a one-shot request may name none
 * @param level the newest feature level that the sender supports
 * @param listening where the sender accepts connections; an empty host means the address of this
 *     connection
 */
record Hello(
    PeerIdentity self,
    Purpose purpose,
    long expected,
    int level,
    Optional<PeerAddress> listening,
    Run run) {

  /**
   * What a node says about its process.
   *
   * @param id a random number that differs for each process
   * @param seconds the running time that the sender shows to the expected node
   */
  record Run(long id, long seconds) {
    /** From a node of 0.7.0 that knows of no cluster at level 7 yet, or from an older one. */
    static final Run UNTOLD = new Run(0, 0);
  }

  /** A hello below feature level 7. */
  Hello(
      PeerIdentity self,
      Purpose purpose,
      long expected,
      int level,
      Optional<PeerAddress> listening) {
    this(self, purpose, expected, level, listening, Run.UNTOLD);
  }

  /** Whether nothing shows that two hellos of one node come from different processes. */
  boolean isOfSameProcess(Hello other) {
    return self.boot() == other.self.boot()
        && (run.id() == other.run.id() || run.equals(Run.UNTOLD) || other.run.equals(Run.UNTOLD));
  }

  /** Whether a suspended node asks if it would be admitted. Other one-shot hellos expect nobody. */
  boolean isAdmissionPoll() {
    return purpose == Purpose.ONE_SHOT && expected != 0;
  }

  /** Where the sender accepts connections, if this hello has come from this host. */
  Optional<PeerAddress> listeningFrom(String host) {
    return listening.map(said -> said.host().isEmpty() ? new PeerAddress(host, said.port()) : said);
  }

  /** The purpose of a connection. The code is part of the wire format: never renumber. */
  enum Purpose {
    /** Asks only for the other node's identity. */
    PROBE(0),
    /** For small or urgent messages. */
    SWIFT(1),
    /** For snapshots and large requests, so that nothing waits behind them. */
    BULK(2),
    /**
     * For one request of a node that may not be a member yet, and its reply; see {@link
     * OneShotConnection}.
     */
    ONE_SHOT(3),
    /** Takes over from an open {@link #SWIFT} connection; sent only over TLS. */
    SWIFT_RENEWAL(4),
    /** Takes over from an open {@link #BULK} connection; sent only over TLS. */
    BULK_RENEWAL(5);

    private final int code;

    Purpose(int code) {
      this.code = code;
    }

    /** The lane that a connection belongs to. */
    Purpose lane() {
      return switch (this) {
        case SWIFT_RENEWAL -> SWIFT;
        case BULK_RENEWAL -> BULK;
        case PROBE, SWIFT, BULK, ONE_SHOT -> this;
      };
    }

    /** For the next connection of this lane. */
    Purpose renewal() {
      return this == SWIFT ? SWIFT_RENEWAL : BULK_RENEWAL;
    }

    byte code() {
      return (byte) code;
    }

    static Purpose of(int code) throws ProtocolException {
      for (Purpose purpose : values()) {
        if (purpose.code == code) {
          return purpose;
        }
      }
      throw new ProtocolException("unknown purpose " + code + ": sent by a newer version");
    }
  }
}
