package dev.kvorum.kvnode.http.auth;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.Principal;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import io.helidon.webserver.http.ServerRequest;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The principal of one request. Its checks throw the problem {@code forbidden} where access is
 * enforced. A request is counted once, however many of its lines lack a right. For the request's
 * thread.
 */
public final class Caller {

  private final Gate gate;
  private final Principal principal;
  private final ServerRequest request;
  private boolean recorded;
  private boolean lacksRequiredTls;
  private Optional<byte[]> key = Optional.empty();
  private Optional<KeyRange> deletedRange = Optional.empty();

  Caller(Gate gate, Principal principal, ServerRequest request) {
    this.gate = gate;
    this.principal = principal;
    this.request = request;
  }

  public String name() {
    return principal.name();
  }

  /** The rights that its requests have: all, unless access is enforced. */
  public Principal effectiveRights() {
    return gate.isEnforced() ? principal : Principal.ANONYMOUS;
  }

  /** Whether the answer must not name a key, because clients need TLS and this port has none. */
  public boolean lacksRequiredTls() {
    return lacksRequiredTls;
  }

  /** Says that this request came to a plain port although clients need TLS. */
  public void markPlainPort() {
    lacksRequiredTls = true;
  }

  /** The key of a request for one, once {@link #require} has passed it. */
  public Optional<byte[]> key() {
    return key;
  }

  /** The range that {@link #requireDelete} has passed. */
  public Optional<KeyRange> deletedRange() {
    return deletedRange;
  }

  /** Comes before all else, so that no answer tells whether the keyspace exists. */
  public void requireSomeRight(String keyspace) {
    if (!passes(principal.mayUse(keyspace))) {
      throw forbidden("").asException();
    }
  }

  public void require(Right right, String keyspace, byte[] key) {
    if (!passes(principal.may(right, keyspace, key))) {
      throw forbidden("").asException();
    }
    this.key = Optional.of(key);
  }

  /** A range is refused as a whole, never filtered (safety rule S8). */
  public void requireRead(String keyspace, KeyRange range) {
    if (!passes(principal.mayRead(keyspace, range))) {
      throw forbidden(" A scan or a watch has to stay within one prefix that it may read.")
          .asException();
    }
  }

  /** As {@link #requireRead}: the number of deleted keys tells what the range had. */
  public void requireDelete(String keyspace, KeyRange range) {
    if (!passes(principal.mayDelete(keyspace, range))) {
      throw forbidden(
              " The deletion of a range has to stay within one prefix that it may read and write.")
          .asException();
    }
    deletedRange = Optional.of(range);
  }

  public void requireAdmin(AdminLevel needed) {
    if (!passes(principal.mayAdminister(needed))) {
      throw Problem.of(
              ProblemType.FORBIDDEN,
              "%s This request needs the level %s."
                  .formatted(principal.adminRights(), needed.text()))
          .asException();
    }
  }

  /** For a part of an answer that others don't get; its lack is no refusal. */
  public boolean hasAdmin(AdminLevel level) {
    return principal.mayAdminister(level) || !gate.isEnforced();
  }

  /** Whether a line of a batch must not be carried out. */
  public boolean isRefused(Right needed, String keyspace, byte[] key) {
    return !passes(principal.may(needed, keyspace, key));
  }

  /**
   * Whether the credential and a right of a running watch, scan or deletion still hold (safety rule
   * S9).
   */
  public boolean stillHas(Predicate<Principal> right) {
    return gate.reauthenticate(request).filter(now -> passes(right.test(now))).isPresent();
  }

  /**
   * The caller of a running request with its present rights; empty if its credential is refused.
   */
  public Optional<Caller> renewed() {
    if (!gate.isEnforced()) {
      return Optional.of(this);
    }
    return gate.reauthenticate(request)
        .map(
            now -> {
              var renewed = new Caller(gate, now, request);
              renewed.recorded = recorded;
              return renewed;
            });
  }

  /**
   * @param more sentences after those that name the caller's rights
   */
  public Problem forbidden(String more) {
    return Problem.of(ProblemType.FORBIDDEN, principal.rightsOnKeys() + more);
  }

  /** Records a missing right; the request still passes where access is only observed. */
  private boolean passes(boolean hasRight) {
    if (!hasRight && !recorded) {
      recorded = true;
      gate.recordForbidden(principal, request);
    }
    return hasRight || !gate.isEnforced();
  }
}
