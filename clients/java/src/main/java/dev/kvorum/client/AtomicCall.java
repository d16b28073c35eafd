package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An atomic batch with the node's replies. Those of applications either read or write: to the
 * repeat of a batch that does both, a node answers with the values of that later time.
 */
record AtomicCall(List<Operation> operations, List<Reply> replies, boolean isCommitted) {
  private static final int NOT_DONE = 424;

  static AtomicCall send(Dispatcher dispatcher, List<Operation> operations, Option... options) {
    if (operations.isEmpty()) {
      return new AtomicCall(operations, List.of(), true);
    }
    CallOptions checked =
        CallOptions.of(
            "commit",
            List.of(Option.Kind.TIMEOUT, Option.Kind.EXPLAIN, Option.Kind.IDEMPOTENCY_KEY),
            options);
    Begun begun = dispatcher.calls().begin("atomic", hasWrite(operations), checked);
    return send(dispatcher, operations, begun, checked);
  }

  static AtomicCall send(
      Dispatcher dispatcher, List<Operation> operations, Begun begun, CallOptions checked) {
    KeyspaceCalls calls = dispatcher.calls();
    Request request = BatchLines.request(calls.keyspace(), operations).withParameter("atomic=true");
    return calls.fetch(
        begun,
        checked.addTo(request),
        hasWrite(operations) ? checked.repetition() : Repetition.ALWAYS,
        dispatcher.routeOfAtomic(operations),
        response ->
            new AtomicCall(
                operations,
                BatchLines.read(response, operations.size(), new ArrayList<>()),
                response.status() == 200));
  }

  private static boolean hasWrite(List<Operation> operations) {
    return operations.stream().anyMatch(Operation::isWrite);
  }

  static List<Optional<Entry>> get(Dispatcher dispatcher, byte[]... keys) {
    AtomicCall call = send(dispatcher, Arrays.stream(keys).map(Operation::get).toList());
    call.committed();
    return IntStream.range(0, keys.length)
        .mapToObj(i -> call.replies.get(i).entry(call.operations.get(i).key()))
        .toList();
  }

  /** A repeat may return a later value, which is still one that the key had during the call. */
  static Optional<Entry> getAndTouch(
      Dispatcher dispatcher, byte[] key, Duration ttl, Option... options) {
    CallOptions checked =
        CallOptions.of("getAndTouch", List.of(Option.Kind.TIMEOUT, Option.Kind.EXPLAIN), options);
    Operation get = Operation.get(key);
    List<Operation> lines = List.of(get, Operation.touch(key, Option.ttl(ttl), Condition.always()));
    AtomicCall call =
        send(dispatcher, lines, dispatcher.calls().begin("getAndTouch", true, checked), checked);
    if (call.result() instanceof AtomicResult.Aborted aborted
        && aborted.problem().type().equals("precondition-failed")) {
      return Optional.empty(); // a touch fails its batch in this way if the key is missing
    }
    call.committed();
    return call.replies.get(0).entry(get.key()).map(entry -> entry.withTtl(ttl));
  }

  AtomicResult.Committed committed() {
    if (!isCommitted) {
      throw notDone("the atomic batch, whose step " + failedStep() + " has failed,");
    }
    return new AtomicResult.Committed(operations, replies);
  }

  /** With the problem of the step that has failed. */
  NotDoneException notDone(String call) {
    return replies.get(failedStep()).notDone(call);
  }

  AtomicResult result() {
    if (isCommitted) {
      return committed();
    }
    int step = failedStep();
    Reply reply = replies.get(step);
    return new AtomicResult.Aborted(
        step,
        new String(operations.get(step).key(), StandardCharsets.UTF_8),
        Problem.of(reply.problem().orElseThrow().detail()),
        reply.version());
  }

  private int failedStep() {
    return IntStream.range(0, replies.size())
        .filter(i -> replies.get(i).problem().isPresent() && replies.get(i).status() != NOT_DONE)
        // A get has its answer also in a batch that has failed.
        .filter(
            i -> operations.get(i).type() != Operation.Type.GET || replies.get(i).status() != 404)
        .findFirst()
        .orElseThrow();
  }
}
