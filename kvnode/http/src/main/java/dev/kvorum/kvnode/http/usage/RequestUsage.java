package dev.kvorum.kvnode.http.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.TopInfo.Counts;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.admission.Allowance;
import dev.kvorum.kvnode.admission.UserLoad;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.ThrownResponses;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.metrics.RequestKind;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Counts, charges and logs what one request does. Its lines may end on any thread. */
public final class RequestUsage {
  private static final ScopedValue<RequestUsage> CURRENT = ScopedValue.newInstance();
  private static final int FORBIDDEN = 403;

  /** A response of a throttled user pauses after so much load. */
  private static final int SLICE_BYTES = 64 << 10;

  private final Accounting node;
  private final ServerRequest request;
  private final Optional<Keyspace> keyspace;
  private final Tenant tenant;
  private final boolean isHead;

  /** Whose limits count: like rights, a user's do only where access is enforced. */
  private final String limitedUser;

  private final AtomicBoolean hasLines = new AtomicBoolean();
  private final AtomicLong loadSincePause = new AtomicLong();
  private volatile boolean hasRefusal;

  /** For the request's thread. */
  private long bodyBytes;

  private boolean mayPause = true;

  public RequestUsage(Accounting node, ServerRequest request, Caller caller, String keyspaceName) {
    this.node = node;
    this.request = request;
    isHead = request.prologue().method().text().equals("HEAD");
    keyspace = node.usage().keyspace(keyspaceName);
    tenant =
        new Tenant(caller.name(), keyspace.map(Keyspace::name).orElse(NodeUsage.UNKNOWN_KEYSPACE));
    limitedUser = caller.effectiveRights().name();
  }

  /** That of the batch or scan that this thread answers. */
  public static RequestUsage current() {
    return CURRENT.get();
  }

  /** Makes this the {@link #current} one. Requests for single keys save that time. */
  public HttpResponse asCurrent(Supplier<HttpResponse> service) {
    return ScopedValue.where(CURRENT, this).call(service::get);
  }

  /** Answers with the service, unless the user is beyond its limits or its share. */
  public HttpResponse answer(Supplier<HttpResponse> service) {
    long declared = declaredBytes();
    Optional<HttpResponse> refusal =
        allowance().flatMap(allowance -> exceeded(allowance, declared)).map(this::rateLimited);
    UserLoad load = load();
    HttpResponse response;
    if (refusal.isPresent()) {
      response = refusal.get();
    } else if (node.throttle().isActive() && mayWaitForKey()) { // its wait is no load
      response =
          node.throttle()
                  .serve(load, TrackedConnection.current().place(), declared, () -> true)
                  .isPresent()
              ? admitted(service, declared)
              : throttled(declared);
    } else if (node.throttle().isActive()) {
      response =
          node.throttle()
              .serve(
                  load,
                  TrackedConnection.current().place(),
                  declared,
                  () -> admitted(service, declared))
              .orElseGet(() -> throttled(declared));
    } else { // with a short stack, which each wait of a virtual thread copies
      load.charge(UserLoad.REQUEST_BYTES + declared);
      response = admitted(service, declared);
    }
    if (declared > SLICE_BYTES
        && !request.content().consumed()
        && !load.mayDiscard(declared, Runtime.getRuntime().maxMemory())) {
      TrackedConnection.current().closeWithoutBody();
    }
    // The lines of an atomic batch have counted its refusal.
    long refusals = hasRefusal ? 0 : recordRefusal(response);
    node.usage().add(tenant, new Counts(1, bodyBytes + valueBytes(response), refusals));
    return response instanceof HttpResponse.Streamed streamed ? counted(streamed) : response;
  }

  /** Counts and logs a request for one key that has its {@link #answer}. */
  public void keyAnswered(RequestKind kind, byte[] key, HttpResponse response) {
    recordKey(node.usage().hotKeys(), kind, key, bodyBytes, response);
  }

  /** Begins to count lines of a batch that have ended together. */
  public Lines lines() {
    return new Lines();
  }

  /** Counts and logs lines on one thread. Closing it charges the user for all of them at once. */
  public final class Lines implements AutoCloseable {
    private final HotKeys hotKeys = node.usage().hotKeys();
    private int count;
    private int refusals;

    private Lines() {}

    public void add(RequestKind kind, byte[] key, int valueBytes, HttpResponse response) {
      count++;
      refusals += recordRefusal(response);
      recordKey(hotKeys, kind, key, valueBytes, response);
    }

    /** The first line of a batch is the request itself; each further one counts as another. */
    @Override
    public void close() {
      if (count > 0) {
        int requests = hasLines.getAndSet(true) ? count : count - 1;
        charge(requests, 0);
        node.usage().add(tenant, new Counts(requests, 0, refusals));
      }
    }
  }

  /**
   * @param responses one for each operation
   */
  public void transactionEnded(Transaction transaction, List<HttpResponse.Whole> responses) {
    endPauses();
    try (Lines counted = lines()) {
      for (int i = 0; i < responses.size(); i++) {
        Transaction.Op operation = transaction.operations().get(i);
        counted.add(
            operation instanceof Command.Write write ? RequestKind.of(write) : RequestKind.GET,
            operation.key(),
            operation.valueBytes(),
            responses.get(i));
      }
    }
  }

  /** Logs the deletion of a range. */
  public void deletionAnswered(KeyRange range, HttpResponse response) {
    if (!logsWrites()) {
      return;
    }
    ObjectNode line = KeyText.of(range.start()).addTo(newLine("delete-range", response), "start");
    if (!range.openEnded()) {
      KeyText.of(range.end()).addTo(line, "end");
    }
    if (response instanceof HttpResponse.Whole whole && whole.status() == Status.OK_200) {
      line.set("deleted", Json.parse(whole.body()).path("deleted"));
    }
    node.writes().add(line);
  }

  /** The rest of the response is bounded, and would be lost if the throttle held it up. */
  public void endPauses() {
    mayPause = false;
  }

  /** What a watch or a scan may send now. */
  public long spareBytes() {
    return allowance().map(Allowance::spareBytes).orElse(Long.MAX_VALUE);
  }

  private boolean mayWaitForKey() {
    return QueryParameters.peek(request.prologue(), "wait").isPresent();
  }

  /** A larger body gets 413, and must not cost the user hours. */
  private long declaredBytes() {
    return Math.clamp(request.headers().contentLength().orElse(0), 0, HttpLimits.BATCH_BYTES_MAX);
  }

  private HttpResponse admitted(Supplier<HttpResponse> service, long declaredBytes) {

    bodyBytes = declaredBytes;
    if (request.headers().contains(HeaderNames.TRANSFER_ENCODING)) {
      request.streamFilter(in -> new CountedInput(in, this::chunkReceived));
    }

    HttpResponse response;
    try {
      response = service.get();
    } catch (RuntimeException | Error e) {
      response = ThrownResponses.of(e, request);
    }
    charge(0, valueBytes(response));

    return keyspace.isPresent()
        ? OutcomeResponses.namingHistory(response, keyspace.get())
        : response;
  }

  private HttpResponse throttled(long declaredBytes) {
    allowance().ifPresent(allowance -> allowance.take(-1, -declaredBytes));
    return Problems.busy(Limit.PROCESSOR_TIME);
  }

  private Optional<Allowance.Exceeded> exceeded(Allowance allowance, long declaredBytes) {
    boolean hasBody =
        declaredBytes > 0 || request.headers().contains(HeaderNames.TRANSFER_ENCODING);
    return !hasBody && mayBeOfLockHolder()
        ? allowance.admitHolder()
        : allowance.admit(declaredBytes);
  }

  /** A holder renews its lock with a PATCH and frees it with a DELETE, both for one version. */
  private boolean mayBeOfLockHolder() {
    String method = request.prologue().method().text();
    return (method.equals("PATCH") || method.equals("DELETE"))
        && request.headers().contains(HeaderNames.IF_MATCH);
  }

  private HttpResponse rateLimited(Allowance.Exceeded exceeded) {
    String cause =
        "The %s of user %s are limited to %d a second on each node: send this request again in %d s."
            .formatted(
                exceeded.limit() == Limit.USER_BYTE_RATE ? "bytes" : "requests",
                limitedUser,
                exceeded.perSecond(),
                exceeded.secondsToWait());
    return Problems.answer(Problem.refusal(ProblemType.RATE_LIMITED, exceeded.limit(), cause))
        .with(HeaderValues.create(HeaderNames.RETRY_AFTER, exceeded.secondsToWait()));
  }

  private void chunkReceived(int bytes) {
    bodyBytes += bytes;
    charge(0, bytes);
  }

  private HttpResponse counted(HttpResponse.Streamed response) {
    return new HttpResponse.Streamed(
        response.status(),
        response.headers(),
        out ->
            ScopedValue.where(CURRENT, this)
                .call(
                    () -> {
                      response.body().writeTo(new CountedOutput(out, this::streamed));
                      return this;
                    }));
  }

  private void streamed(int bytes) {
    charge(0, bytes);
    node.usage().add(tenant, new Counts(0, bytes, 0));
    if (mayPause && loadSincePause.get() >= SLICE_BYTES) {
      loadSincePause.set(0);
      TrackedConnection.current().pause(load().pause());
    }
  }

  private void charge(long requests, long bytes) {
    long weight = requests * UserLoad.REQUEST_BYTES + bytes;
    if (weight > 0) {
      allowance().ifPresent(allowance -> allowance.take(requests, bytes));
      load().charge(weight);
      loadSincePause.addAndGet(weight);
    }
  }

  private UserLoad load() {
    return node.throttle().of(tenant.user());
  }

  /** Looked up each time, so that new limits reach a running watch. */
  private Optional<Allowance> allowance() {
    return node.limiter().of(limitedUser);
  }

  /** Returns 1 for a refusal, and logs it unless the gate has. */
  private int recordRefusal(HttpResponse response) {
    int refusals = refusals(response);
    if (refusals == 0) {
      return 0;
    }
    hasRefusal = true;
    response.reachedLimit().ifPresent(limit -> node.usage().addRefusal(tenant, limit));
    if (response.status().code() != FORBIDDEN && response instanceof HttpResponse.Whole whole) {
      String about = "user " + tenant.user() + " in keyspace " + tenant.keyspace();
      whole
          .problem()
          .ifPresent(
              problem -> node.refusals().add(problem, about, request.remotePeer().address()));
    }
    return refusals;
  }

  private void recordKey(
      HotKeys hotKeys, RequestKind kind, byte[] key, long receivedBytes, HttpResponse response) {
    // A user without the right could guess a hidden key by its count, or flood the log of writes.
    if (keyspace.isEmpty() || response.status().code() == FORBIDDEN) {
      return;
    }
    hotKeys.add(
        tenant.keyspace(),
        key,
        new Counts(1, receivedBytes + valueBytes(response), refusals(response)));
    if (kind != RequestKind.GET && logsWrites()) {
      node.writes().add(KeyText.of(key).addTo(newLine(kind.label(), response), "key"));
    }
  }

  private boolean logsWrites() {
    return keyspace.filter(Keyspace::logWrites).isPresent();
  }

  private ObjectNode newLine(String operation, HttpResponse response) {
    ObjectNode line =
        node.writes()
            .newLine()
            .put("user", tenant.user())
            .put("address", AuditLog.address(request.remotePeer().address()))
            .put("keyspace", tenant.keyspace())
            .put("operation", operation)
            .put("status", response.status().code());
    for (Header header : response.headers()) {
      if (header.headerName().equals(HeaderNames.ETAG)) {
        line.put("etag", header.get());
      }
    }
    return line;
  }

  private static int refusals(HttpResponse response) {
    return switch (response.status().code()) {
      case FORBIDDEN, 429, 503, 507 -> 1;
      default -> 0;
    };
  }

  /** The text of a problem is free, and so is a body that isn't sent. */
  private int valueBytes(HttpResponse response) {
    return response.status().family() == Status.Family.SUCCESSFUL && !isHead ? response.bytes() : 0;
  }
}
