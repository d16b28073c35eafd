package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Leaders;
import dev.kvorum.client.call.Route;
import dev.kvorum.client.route.PartitionHash;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives each call on one key its route, and passes it to the {@link Batcher}. Thread-safe. */
final class Dispatcher {
  private final KeyspaceCalls calls;
  private final Leaders leaders;

  /** A program that makes only a few blocking calls starts faster without it. */
  private volatile @Nullable Batcher batcher;

  Dispatcher(KeyspaceCalls calls) {
    this.calls = calls;
    leaders = new Leaders(calls.transport(), calls.keyspace());
  }

  Reply run(Operation operation) {
    return operation.options().has(Option.Kind.WAIT)
        ? KeyWait.run(calls, operation)
        : run(operation, calls.begin(operation));
  }

  /** While its shard isn't known, a call goes alone: in a batch, another shard could delay it. */
  Reply run(Operation operation, Begun begun) {
    Optional<Route> route = routeOf(operation);
    return route.isPresent()
        ? batcher().run(new BlockingCall(calls, operation, begun, route.get()))
        : calls.run(operation, begun, route);
  }

  <T> CompletableFuture<T> submit(Operation operation, Function<Reply, T> result) {
    if (operation.options().has(Option.Kind.WAIT)) {
      throw new IllegalArgumentException("'wait' is no option of an asynchronous call");
    }
    Begun begun = calls.begin(operation);
    Optional<Problem> problem = operation.sizeProblem();
    if (problem.isPresent()) {
      return CompletableFuture.failedFuture(calls.invalid(begun, problem.get()));
    }
    var call = new AsyncCall<>(calls, operation, begun, routeOf(operation), result);
    batcher().submit(call);
    return call.future;
  }

  /** An atomic batch goes to the leader of its highest hash, which decides it. */
  Optional<Route> routeOfAtomic(List<Operation> operations) {
    return leaders.routeOf(
        operations.stream()
            .map(Operation::key)
            .max(Comparator.comparingLong(key -> Integer.toUnsignedLong(PartitionHash.of(key))))
            .orElseThrow());
  }

  KeyspaceCalls calls() {
    return calls;
  }

  /** A read that may be stale needs no leader, and must not wait for one that is frozen. */
  private Optional<Route> routeOf(Operation operation) {
    return operation.options().allowsStaleRead()
        ? Optional.empty()
        : leaders.routeOf(operation.key());
  }

  private Batcher batcher() {
    Batcher made = batcher;
    return made != null ? made : makeBatcher();
  }

  private synchronized Batcher makeBatcher() {
    Batcher made = batcher;
    if (made == null) {
      made = new Batcher(calls);
      if (!calls.transport().onClose(made::close)) {
        made.close();
      }
      batcher = made;
    }
    return made;
  }
}
