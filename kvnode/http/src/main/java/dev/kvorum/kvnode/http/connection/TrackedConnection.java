package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.admission.ConnectionMemory;
import dev.kvorum.kvnode.admission.RequestsInFlight;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.Places;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.http.common.AnswerMemory;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.watch.ChangeStream;
import io.helidon.common.concurrency.limits.Limit;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.spi.ServerConnection;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection that can be closed without losing a request. Helidon interrupts any thread that
 * seems to wait for a request line, even if it has just read one:
 *
 * <ol>
 *   <li>the thread has read the line of a PUT, and Helidon still counts it as idle;
 *   <li>stop interrupts it;
 *   <li>the PUT is carried out, but its response fails on the interrupted socket: the client
 *       doesn't know the outcome.
 * </ol>
 *
 * <p>Here one atomic state decides: a request that has begun is answered, and a closed connection
 * begins none.
 */
public final class TrackedConnection implements ServerConnection, Requester.Client {

  private enum State {
    /** No request is in flight: the connection may be closed at any moment. */
    IDLE,
    /** A request line has been read, and its response has not been sent. */
    BUSY,
    /** As {@link #BUSY}, but the connection closes after the response. */
    LAST,
    CLOSED
  }

  private static final ScopedValue<TrackedConnection> CURRENT = ScopedValue.newInstance();

  private static final int SILENT_CHECKS_MAX = 3;

  /** No keyspace has a longer name, but a path may. */
  private static final int KEYSPACE_CHARS_MAX = 64;

  private final Connections owner;
  private final ServerConnection http;
  private final RequestStream requests;
  private final ClientStallTimer wait;
  private final ClientSocket socket;
  private final ClientSession session;
  private final PipelinePace pace;
  private final ConnectionMemory.Place place;
  private final Runnable refuse;
  private final OptionalLong connectedNanos;
  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

  private final Requester withoutTenant = new Requester(Requester.NODE.tenant(), this);
  private volatile boolean isCutOff;

  /** For the thread that calls {@link #closeIfSilent}. */
  private int silentChecks;

  /** How much the connection had sent at its last rest; for the connection's thread. */
  private long restedAtBytes;

  // Those of the current request; for the connection's thread.
  private Requester requester = withoutTenant;
  private Optional<WaitBudget> waitBudget = Optional.empty();
  private @Nullable RequestsInFlight requestPlaces;
  private @Nullable AnswerMemory answerMemory;
  private Places.@Nullable Taken requestPlace;
  private @Nullable ChangeStream watch;
  private long asideNanos;
  private boolean discardsBody = true;

  /**
   * @param requests the bytes that {@code http} reads
   * @param wait times its reads and writes
   * @param refuse tells the client that the node has no room for the connection
   * @param arrivalNanos the earliest time at which the client may have connected
   */
  TrackedConnection(
      Connections owner,
      ServerConnection http,
      RequestStream requests,
      ClientStallTimer wait,
      ClientSocket socket,
      ConnectionMemory.Place place,
      Runnable refuse,
      long arrivalNanos) {
    connectedNanos = OptionalLong.of(arrivalNanos);
    this.place = place;
    this.refuse = refuse;
    this.socket = socket;
    session = new ClientSession(socket::certificates);
    this.owner = owner;
    pace = new PipelinePace(owner.resting());
    this.http = http;
    this.requests = requests;
    this.wait = wait;
  }

  /** The connection of the current thread. */
  public static TrackedConnection current() {
    return CURRENT.get();
  }

  @Override
  public void handle(Limit limit) throws InterruptedException {
    try {
      if (!owner.opened(this)) {
        return;
      }
      if (place.kind() == ConnectionMemory.Kind.REFUSED) {
        refuse.run();
        return;
      }
      WaitBudget.binding(Requester.binding(() -> requester), () -> waitBudget)
          .where(CURRENT, this)
          .call(
              () -> {
                http.handle(limit);
                return this;
              });
      wait.begin();
      socket.finish();
    } finally {
      leave(state.getAndSet(State.CLOSED));
      owner.closed(this);
      place.release();
    }
  }

  public ClientSession session() {
    return session;
  }

  /** A request line has been read. */
  void begin() {
    if (!state.compareAndSet(State.IDLE, State.BUSY)) {
      throw new CloseConnectionException("the connection was closed before this request");
    }
    owner.requestBegan();
  }

  /** Names the limits of the request that has begun. */
  public void admitTo(RequestsInFlight places, AnswerMemory memory, WaitBudget budget) {
    waitBudget = Optional.of(budget);
    answerMemory = memory;
    requestPlaces = places;
    asideNanos = 0;
    requester = withoutTenant;
  }

  /**
   * Gives the request its place, or throws the problem {@code busy}. It comes before all other
   * reservations, which then count for this tenant.
   */
  public void admit(String user, String keyspace) {
    requester =
        new Requester(
            new Tenant(user, keyspace.length() > KEYSPACE_CHARS_MAX ? "" : keyspace), this);
    place.assign(requester);
    admit();
  }

  /** As {@link #admit(String, String)}, for a request that is for no keyspace. */
  public void admit() {
    RequestsInFlight places = Objects.requireNonNull(requestPlaces);
    requestPlace =
        places
            .take()
            .orElseThrow(
                () ->
                    Problem.refusal(
                            ProblemType.BUSY,
                            places.limit(),
                            places.limit().cause() + " The limit is " + places.max() + " requests.")
                        .asException());
  }

  /** The lines, pages and changes that a response goes on to read have deadlines of their own. */
  public void beginResponse() {
    waitBudget = Optional.empty();
  }

  private void releaseRequestPlace() {
    if (requestPlace != null) {
      requestPlace.release();
      requestPlace = null;
    }
  }

  public AnswerMemory answerMemory() {
    return Objects.requireNonNull(answerMemory);
  }

  public ConnectionMemory.Place place() {
    return place;
  }

  /** If not, it has a spare place, which other connections wait for. */
  boolean isLasting() {
    return place.isLasting();
  }

  public boolean tryAdmitWatch() {
    return place.tryAdmitWatch(requester);
  }

  /**
   * The request gives its place among those in flight to others. The watch is closed however the
   * request ends.
   */
  public void beginWatch(ChangeStream stream) {
    watch = stream;
    owner.watchBegan();
    releaseRequestPlace();
  }

  /**
   * Runs a long wait of a request whose body has been read. The request gives its place among those
   * in flight to others, and has to be {@linkplain #admit() admitted} again. The connection ends if
   * the client has closed it meanwhile.
   *
   * @param step gets the condition that the client has gone, which also unparks the thread
   */
  public void waitAside(Consumer<BooleanSupplier> step) {
    long began = System.nanoTime();
    BooleanSupplier isGone = requests.watchForEnd();
    releaseRequestPlace();
    owner.watchBegan();
    try {
      step.accept(isGone);
    } finally {
      owner.watchEnded();
      asideNanos += System.nanoTime() - began;
    }
    if (isGone.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw new CloseConnectionException("the client has left while its request waited");
    }
  }

  /** How long the current request has waited aside, which is not the node's delay. */
  public long asideNanos() {
    return asideNanos;
  }

  /**
   * Slows a response down. It holds its memory meanwhile, so a long pause makes it a slow client.
   */
  public void pause(Duration time) {
    if (time.isPositive()) {
      wait.beginPause();
      Clock.SYSTEM.sleepNanos(this, time.toNanos());
      wait.endPause();
    }
  }

  /** Whether no request has begun since the last response: an error is then in the request line. */
  public boolean idle() {
    return state.get() == State.IDLE;
  }

  /** Whether the current response is to carry {@code Connection: close}. */
  public boolean closesNext() {
    return owner.draining() || !isLasting() || state.get() == State.LAST || owner.isOutdated(this);
  }

  /** The connection ends after the response, and doesn't read the request's body. */
  public void closeWithoutBody() {
    discardsBody = false;
    close(false);
  }

  public boolean discardsBody() {
    return discardsBody;
  }

  /** Comes after a response. */
  public void restIfPipelined() {
    if (requests.hasBytesAhead()) {
      pace.beforeNext();
      restAfterLongWrite();
    } else {
      restedAtBytes = wait.writtenBytes(); // Small responses with pauses are no long transfer.
    }
  }

  /**
   * Lets other threads have the carrier if the connection has sent much ({@link TransferPace}). The
   * caller should first give back the memory of what it has sent: other requests may need it
   * meanwhile.
   */
  public void restAfterLongWrite() {
    if (wait.writtenBytes() - restedAtBytes >= TransferPace.SLICE_BYTES) {
      restedAtBytes = wait.writtenBytes();
      owner.transfers().rest(requester.tenant());
    }
  }

  /** As {@link #restAfterLongWrite}, before so many bytes of a refused body are discarded. */
  public void restBeforeDiscarding(long bytes) {
    if (bytes >= TransferPace.SLICE_BYTES) {
      owner.transfers().rest(requester.tenant());
    }
  }

  /** Whether the current request is HTTP/1.0. */
  public boolean http10() {
    return requests.http10();
  }

  /** The complete response has been sent. */
  public void responseSent() {
    wait.reset();
    if (state.compareAndSet(State.BUSY, State.IDLE)) {
      endRequest();
    } else {
      lastResponseSent();
    }
  }

  /**
   * The complete response has been sent with {@code Connection: close}: any further bytes are not a
   * request.
   */
  public void lastResponseSent() {
    leave(state.getAndSet(State.CLOSED));
    http.close(false);
  }

  /**
   * Closes the connection if its client has sent or taken too little for too long. Returns whether
   * a request was in flight.
   */
  boolean closeIfStalled() {
    if (!wait.giveUp()) {
      wait.retryWrite();
      return false;
    }
    boolean stalled = !wait.wasIdle();
    http.close(true);
    return stalled;
  }

  /**
   * Closes a connection that has sent no request in several checks. A handshake of TLS may take
   * longer on a busy node, so such a connection keeps its time.
   */
  void closeIfSilent() {
    if (socket instanceof ClientSocket.Plain
        && ++silentChecks >= SILENT_CHECKS_MAX
        && state.compareAndSet(State.IDLE, State.CLOSED)) {
      http.close(true);
    }
  }

  @Override
  public boolean cutOffIfSlow() {
    if (wait.giveUpIfSlow()) {
      isCutOff = true;
      owner.slowClientCutOff();
      http.close(true);
    }
    return isCutOff;
  }

  @Override
  public OptionalLong connectedNanos() {
    return connectedNanos;
  }

  /** Helidon calls this when it stops. */
  @Override
  public void close(boolean interrupt) {
    if (interrupt || state.compareAndSet(State.IDLE, State.CLOSED)) {
      http.close(interrupt);
    } else {
      state.compareAndSet(State.BUSY, State.LAST);
    }
  }

  @Override
  public Duration idleTime() {
    return http.idleTime();
  }

  private void leave(State left) {
    if (left == State.BUSY || left == State.LAST) {
      endRequest();
    }
  }

  private void endRequest() {
    releaseRequestPlace();
    place.endWatch();
    owner.requestEnded();
    if (watch != null) {
      watch.close();
      watch = null;
      owner.watchEnded();
    }
  }
}
