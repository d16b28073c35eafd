package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The logger {@code audit}: one line for each change on the admin port, and for refusals. The first
 * refusal of a kind is logged at once, and its repetitions once a minute with their number. Any
 * thread.
 */
public final class AuditLog {

  private static final System.Logger LOG = System.getLogger("audit");

  /** Strangers can make up any number of tokens; further kinds are told apart by reason only. */
  private static final int KINDS_MAX = 64;

  private static final int TEXT_CHARS_MAX = 300;

  private record Kind(String event, String reason, String about, Optional<Limit> limit) {}

  private record Repetitions(long count, String lastAddress) {}

  private final Executor inAMinute;
  private final Map<Kind, Repetitions> repeated = new HashMap<>();

  public AuditLog() {
    this(CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES));
  }

  public AuditLog(Executor inAMinute) {
    this.inAMinute = inAMinute;
  }

  /**
   * @param what the request, and what it has set
   */
  public void changed(String user, SocketAddress client, String what, int status) {
    LOG.log(
        Level.INFO,
        "change user=%s address=%s status=%d request=\"%s\""
            .formatted(user, address(client), status, Token.redact(what)));
  }

  public void handshakeFailed(SocketAddress client, String why) {
    refused("refused", "tls-handshake", why, client);
  }

  /**
   * @param event whether the request was refused, or only would have been
   * @param about the user or the credential
   */
  public void refused(String event, String reason, String about, SocketAddress client) {
    count(new Kind(event, reason, shortened(about), Optional.empty()), client);
  }

  /**
   * @param about the user and its keyspace, or the port
   */
  public void refused(Problem problem, String about, SocketAddress client) {
    count(new Kind("refused", problem.type().slug(), shortened(about), problem.limit()), client);
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
  }

  private synchronized void count(Kind exact, SocketAddress client) {
    Kind kind =
        repeated.size() < KINDS_MAX || repeated.containsKey(exact)
            ? exact
            : new Kind(exact.event(), exact.reason(), "various", exact.limit());
    Repetitions before = repeated.get(kind);
    if (before == null) {
      log(kind, new Repetitions(1, address(client)));
    } else {
      repeated.put(kind, new Repetitions(before.count() + 1, address(client)));
    }
  }

  private void log(Kind kind, Repetitions repetitions) {
    LOG.log(
        Level.WARNING,
        "%s reason=%s count=%d address=%s about=\"%s\"%s"
            .formatted(
                kind.event(),
                kind.reason(),
                repetitions.count(),
                repetitions.lastAddress(),
                kind.about(),
                kind.limit().map(limit -> " limit=" + limit.label()).orElse("")));
    repeated.put(kind, new Repetitions(0, ""));
    inAMinute.execute(() -> logRepetitions(kind));
  }

  private synchronized void logRepetitions(Kind kind) {
    Repetitions repetitions = repeated.remove(kind);
    if (repetitions != null && repetitions.count() > 0) {
      log(kind, repetitions);
    }
  }

  /** Never a name, which would need DNS. */
  public static String address(SocketAddress client) {
    return client instanceof InetSocketAddress known
        ? known.getAddress().getHostAddress()
        : "unknown";
  }
}
