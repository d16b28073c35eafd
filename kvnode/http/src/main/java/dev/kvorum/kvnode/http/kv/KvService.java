package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.PutTtl;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.TimeToLive;
import dev.kvorum.kvnode.http.common.UnknownOutcomeException;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads and writes single keys: parses the request, calls the {@link KeyValueStore} and maps the
 * outcome.
 *
 * <pre>{@code
 * curl -X PUT -d hello http://127.0.0.1:8081/kv/default/greetings/en
 * curl http://127.0.0.1:8081/kv/default/greetings/en
 * curl -X PATCH 'http://127.0.0.1:8081/kv/default/visits?add=1'
 * curl -X DELETE http://127.0.0.1:8081/kv/default/greetings/en
 * curl 'http://127.0.0.1:8081/kv/default?key64=Z3JlZXRpbmdzL2Vu'
 * }</pre>
 */
public final class KvService implements Gate.Guarded {

  private static final String KEY_METHODS = "GET, HEAD, PUT, PATCH, DELETE, OPTIONS";
  private static final String KEYSPACE_METHODS = "GET, HEAD, POST, DELETE, OPTIONS";

  private static final String TTL_IF_NONE = "ttl-if-none";
  private static final Set<String> READ_PARAMETERS =
      Set.of(
          "key64",
          "consistency",
          "max-staleness",
          "r",
          "type",
          WaitParameters.WAIT,
          "timeout",
          "explain");
  private static final Set<String> PUT_PARAMETERS =
      Set.of(
          "key64",
          "ttl",
          "w",
          "writer",
          WaitParameters.WAIT,
          WaitParameters.WAITED,
          "timeout",
          "explain");
  private static final Set<String> PATCH_PARAMETERS =
      Set.of("key64", "add", "min", "max", "ttl", TTL_IF_NONE, "w", "writer", "timeout", "explain");
  private static final Set<String> DELETE_PARAMETERS =
      Set.of("key64", "w", "writer", "timeout", "explain");

  private final KeyValueStore store;
  private final Supplier<Optional<ClusterState>> cluster;
  private final ConditionalWrites writes;
  private final HttpLimits limits;
  private final ValueMemory bodies;
  private final WaitService waits;
  private final ScanService scans;
  private final RangeDeletionService ranges;
  private final BatchService batches;
  private final SlowRequests slowRequests;

  /** The service, with the tracing of its requests. */
  public static Gate.Guarded of(
      KeyValueStore store,
      Supplier<Optional<ClusterState>> cluster,
      HttpOptions options,
      RequestMemory memory,
      WaitService waits,
      Metrics metrics) {
    var slowRequests = new SlowRequests(options.tracing(), metrics);
    var service =
        new KvService(store, cluster, options.limits(), memory, waits, slowRequests, metrics);
    return new RequestTracer(service, slowRequests, options.tracing().spans(), cluster);
  }

  private KvService(
      KeyValueStore store,
      Supplier<Optional<ClusterState>> cluster,
      HttpLimits limits,
      RequestMemory memory,
      WaitService waits,
      SlowRequests slowRequests,
      Metrics metrics) {
    this.store = store;
    this.cluster = cluster;
    this.waits = waits;
    this.slowRequests = slowRequests;
    writes = new ConditionalWrites(store::write);
    this.limits = limits;
    // The value, the command and the message.
    bodies = memory.phase("body-bytes", limits.requests().largeBytesMax(), 3);
    scans = new ScanService(store, limits, memory);
    ranges = new RangeDeletionService(store, limits, memory);
    batches = new BatchService(store, cluster, limits, memory, slowRequests, metrics);
  }

  @Override
  public HttpResponse answer(ServerRequest request, Caller caller) {
    return switch (KvPath.parse(request.prologue())) {
      case KvPath.Key(String keyspace, byte[] key) -> ofKey(keyspace, key, request, caller);
      case KvPath.Keyspace(String keyspace) -> ofKeyspace(keyspace, request, caller);
      case KvPath.Unknown() ->
          Problems.answer(
              ProblemType.PATH_NOT_FOUND, "Keys are at /kv/{keyspace}/{key}, as in /kv/default/a.");
    };
  }

  private HttpResponse ofKeyspace(String keyspace, ServerRequest request, Caller caller) {
    if (KvPath.hasKey64(request.prologue())) {
      return ofKey(keyspace, HttpResponse.NO_BODY, request, caller);
    }
    caller.requireSomeRight(keyspace);
    TrackedConnection.current().admit(caller.name(), keyspace);
    return switch (request.prologue().method().text()) {
      case "GET", "HEAD" -> scans.answer(keyspace, request, caller);
      case "OPTIONS" -> AllowedMethods.options(KEYSPACE_METHODS);
      case "POST" -> batches.answer(keyspace, request, caller);
      case "DELETE" -> ranges.answer(keyspace, request, caller);
      case String method when KEY_METHODS.contains(method) -> throw emptyKey();
      case String method -> Problems.methodNotAllowed(method, KEYSPACE_METHODS);
    };
  }

  private HttpResponse ofKey(
      String keyspace, byte[] pathKey, ServerRequest request, Caller caller) {
    caller.requireSomeRight(keyspace);
    TrackedConnection.current().admit(caller.name(), keyspace);
    return switch (request.prologue().method().text()) {
      case "GET", "HEAD" -> get(keyspace, pathKey, request, caller);
      case "PUT" -> put(keyspace, pathKey, request, caller);
      case "PATCH" -> patch(keyspace, pathKey, request, caller);
      case "DELETE" -> delete(keyspace, pathKey, request, caller);
      case "OPTIONS" -> AllowedMethods.options(KEY_METHODS);
      case String method -> Problems.methodNotAllowed(method, KEY_METHODS);
    };
  }

  private HttpResponse get(String keyspace, byte[] pathKey, ServerRequest request, Caller caller) {
    QueryParameters queryParameters = query(request, READ_PARAMETERS);
    byte[] key = key(pathKey, queryParameters);
    caller.require(Right.READ, keyspace, key);
    Preconditions preconditions = Preconditions.ofRead(request.headers());
    Consistency consistency = RequestOptions.consistency(queryParameters, store, keyspace);
    Duration timeout = RequestOptions.timeout(queryParameters, limits);
    Optional<ValueType> type = queryParameters.text("type").map(ValueType::named);
    Optional<WaitParameters> wait =
        WaitParameters.ofGet(queryParameters, preconditions, consistency);
    if (wait.isPresent()) {
      BodyReader.discard(
          request, limits.valueBytesMax()); // the wait reads what follows the request
      try (var waiter = waits.admit(caller, keyspace, key, 0)) {
        return response(
            waiter.get(consistency, preconditions, wait.get(), timeout),
            preconditions,
            type,
            request);
      }
    }
    long began = System.nanoTime();
    HttpResponse response =
        response(
            store.read(keyspace, key, consistency, began + WaitBudget.restNanos(timeout)),
            preconditions,
            type,
            request);
    return slowRequests.check(request, keyspace, key, began, response);
  }

  /** No variable holds a refused value after it has returned. */
  private HttpResponse response(
      Outcome.OfRead outcome,
      Preconditions preconditions,
      Optional<ValueType> type,
      ServerRequest request) {
    HttpResponse.Whole response = OutcomeResponses.ofRead(outcome, preconditions);
    if (outcome instanceof Outcome.Found found && KeyDeadline.isWanted(request.headers())) {
      int level = cluster.get().map(ClusterState::level).orElse(FeatureLevel.OLDEST);
      response = KeyDeadline.addTo(response, found, level);
    }
    if (type.isPresent() && response.status() == Status.OK_200) {
      response = type.get().applyTo(response);
    }
    return TrackedConnection.current().answerMemory().keepOrRefuse(response);
  }

  private HttpResponse put(String keyspace, byte[] pathKey, ServerRequest request, Caller caller) {
    QueryParameters queryParameters = query(request, PUT_PARAMETERS);
    byte[] key = key(pathKey, queryParameters);
    caller.require(Right.WRITE, keyspace, key);
    PutTtl ttl = TimeToLive.ofPut(queryParameters);
    WriteParameters options = WriteParameters.of(queryParameters, request.headers(), limits);
    ConditionalWrites writes = writesFor(keyspace, queryParameters);
    Optional<WaitParameters> wait = WaitParameters.ofPut(queryParameters, options.preconditions());
    Command.Put put;
    WaitService.Waiter admitted;
    // The body is read after all other checks: a client that waits for "100 Continue" then sends
    // none in vain.
    try (var body =
        BodyReader.readValue(
            request,
            limits.valueBytesMax(),
            bodies,
            System.nanoTime() + WaitBudget.restNanos(options.timeout()))) {
      put = ttl.command(key, body.value(), options.condition(), options.requestId());
      if (wait.isEmpty()) {
        return write(request, writes, keyspace, put, options);
      }
      // From here the value counts as a waiter's, so that it keeps no other body waiting.
      admitted = waits.admit(caller, keyspace, key, body.value().length);
    }
    try (var waiter = admitted) {
      return OutcomeResponses.ofWrite(
          waiter.put(put, wait.get(), options.timeout()), put, options.preconditions());
    }
  }

  private HttpResponse patch(
      String keyspace, byte[] pathKey, ServerRequest request, Caller caller) {
    QueryParameters queryParameters = query(request, PATCH_PARAMETERS);
    byte[] key = key(pathKey, queryParameters);
    caller.require(Right.WRITE, keyspace, key);
    boolean adds = queryParameters.has("add");
    if (adds) {
      caller.require(Right.READ, keyspace, key); // the answer tells the value
    }
    WriteParameters options = WriteParameters.of(queryParameters, request.headers(), limits);
    Command.Write command =
        adds ? add(key, queryParameters, options) : touch(key, queryParameters, options);
    if (BodyReader.discard(request, limits.valueBytesMax()) > 0) {
      throw Problem.of(
              ProblemType.BAD_BODY,
              "PATCH takes no body: its parameters add to a number or set how long a key lives."
                  + " PUT writes a value.")
          .asException();
    }
    HttpResponse response =
        write(request, writesFor(keyspace, queryParameters), keyspace, command, options);
    // The OpenAPI document promises text for each 200 of a PATCH, even if it is empty.
    return !adds && response.status() == Status.OK_200
        ? response.with(OutcomeResponses.TEXT)
        : response;
  }

  private static Command.Add add(
      byte[] key, QueryParameters queryParameters, WriteParameters options) {
    return Increment.parse("add", TTL_IF_NONE, queryParameters::text, QueryParameters::bad)
        .command(key, TimeToLive.of(queryParameters), options.condition(), options.requestId());
  }

  /** Gives a key another TTL, and changes nothing else. */
  private static Command.Touch touch(
      byte[] key, QueryParameters queryParameters, WriteParameters options) {
    for (String bound : List.of("min", "max")) {
      if (queryParameters.has(bound)) {
        throw QueryParameters.bad(bound, "is a bound of add: give add too, as in add=1.");
      }
    }
    if (queryParameters.has(TTL_IF_NONE)) {
      throw QueryParameters.bad(TTL_IF_NONE, "is an option of add: give add too, as in add=1.");
    }
    if (!queryParameters.has("ttl")) {
      throw QueryParameters.bad(
          "ttl", "is missing: PATCH sets how long a key lives, or with add=N adds to its number.");
    }
    long ttl = TimeToLive.of(queryParameters).orElseThrow();
    return new Command.Touch(key, ttl, options.condition(), options.requestId());
  }

  private HttpResponse delete(
      String keyspace, byte[] pathKey, ServerRequest request, Caller caller) {
    QueryParameters queryParameters = query(request, DELETE_PARAMETERS);
    byte[] key = key(pathKey, queryParameters);
    caller.require(Right.WRITE, keyspace, key);
    WriteParameters options = WriteParameters.of(queryParameters, request.headers(), limits);
    ConditionalWrites writes = writesFor(keyspace, queryParameters);
    // A body has no meaning here (RFC 9110 §9.3.5), but a request after a malformed one must not
    // run.
    BodyReader.discard(request, limits.valueBytesMax());
    var delete = new Command.Delete(key, options.condition(), options.requestId());
    return write(request, writes, keyspace, delete, options);
  }

  /** As many replicas have to take the write as {@code w} says. */
  private ConditionalWrites writesFor(String keyspace, QueryParameters queryParameters) {
    return RequestOptions.isOne("w", queryParameters, store, keyspace)
        ? new ConditionalWrites(store::writeToOne)
        : writes;
  }

  /** The timeout starts when the request has arrived completely: a slow upload doesn't count. */
  private HttpResponse write(
      ServerRequest request,
      ConditionalWrites writes,
      String keyspace,
      Command.Write command,
      WriteParameters options) {
    Preconditions preconditions = options.preconditions();
    long began = System.nanoTime();
    try {
      Outcome outcome =
          writes.write(
              keyspace, command, preconditions, began + WaitBudget.restNanos(options.timeout()));
      HttpResponse response = OutcomeResponses.ofWrite(outcome, command, preconditions);
      return slowRequests.check(request, keyspace, command.key(), began, response);
    } catch (RuntimeException | Error e) {
      throw new UnknownOutcomeException(e);
    }
  }

  private static QueryParameters query(ServerRequest request, Set<String> known) {
    return QueryParameters.of(request.prologue(), known);
  }

  private byte[] key(byte[] pathKey, QueryParameters queryParameters) {
    Optional<byte[]> key64 = queryParameters.bytes64("key64");
    if (key64.isPresent() && pathKey.length > 0) {
      throw QueryParameters.bad("key64", "is given beside a key in the path: give one of them.");
    }
    byte[] key = key64.orElse(pathKey);
    if (key.length == 0) {
      throw emptyKey();
    }
    if (key.length > limits.keyBytesMax()) {
      throw Problem.of(
              ProblemType.KEY_TOO_LONG,
              "The key has "
                  + key.length
                  + " bytes; at most "
                  + limits.keyBytesMax()
                  + " are allowed.")
          .asException();
    }
    return key;
  }

  private static Problem.ProblemException emptyKey() {
    return Problem.of(
            ProblemType.BAD_KEY,
            "The key is empty. Keys are at /kv/{keyspace}/{key}; GET /kv/{keyspace} lists them.")
        .asException();
  }
}
