package dev.kvorum.client;

import dev.kvorum.client.WatchRules.Position;
import dev.kvorum.client.call.Backoff;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Holds;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.http.ServerEvents;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The thread of a watch: it follows one stream after the other, and calls the listener. */
final class WatchLoop {
  /** After a stream that has lasted so long, the pauses begin anew. */
  private static final long LASTING_NANOS = Duration.ofSeconds(1).toNanos();

  private final KeyspaceCalls calls;
  private final WatchRequest request;
  private final From from;
  private final WatchListener listener;
  private final WatchRules rules;

  /** Completes when the watch has its position or its list begins. */
  private final CompletableFuture<Boolean> begun;

  private volatile Optional<String> cursor;
  private volatile @Nullable WatchStream stream;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Where a list goes on after a break. The application never gets it. */
  private Optional<String> listCursor = Optional.empty();

  private Backoff backoff = Backoff.endless();

  /**
   * A node's {@code Retry-After} may outlast one try to connect. The watch then asks the others.
   */
  private final Holds holds = new Holds();

  WatchLoop(
      KeyspaceCalls calls,
      WatchRequest request,
      WatchListener listener,
      CompletableFuture<Boolean> begun) {
    this.calls = calls;
    this.request = request;
    from = request.from();
    this.listener = Objects.requireNonNull(listener);
    this.begun = begun;
    rules = new WatchRules(request);
    cursor = from == From.NOW || from == From.START ? Optional.empty() : Optional.of(from.text);
  }

  void run() {
    try {
      while (!isClosed()) {
        Optional<NotDoneException> failure = connect();
        if (failure.isPresent() && !isClosed()) {
          recover(failure.get());
        }
        pause();
      }
    } catch (Throwable end) { // a listener in Kotlin may throw a checked exception
      if (!begun.completeExceptionally(end) && !isClosed()) {
        listener.onError(end);
      }
    }
  }

  private void pause() {
    try {
      var unused = closed.await(backoff.nextPauseNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw WatchStream.notDone(calls, new CallFailedException(Transport.INTERRUPTED));
    }
  }

  private Position position() {
    if (from != From.START || cursor.isPresent()) {
      return Position.CHANGES;
    }
    return listCursor.isPresent() ? Position.WITHIN_LIST : Position.START_OF_LIST;
  }

  /** Returns why a stream has ended, unless in order. Exceptions of the listener pass through. */
  private Optional<NotDoneException> connect() {
    WatchStream opened;
    try {
      String start = cursor.orElse(listCursor.orElse(from.text));
      opened = new WatchStream(calls, request, start, position(), holds);
    } catch (NotDoneException refused) {
      if (!begun.isDone()) {
        throw refused;
      }
      return Optional.of(refused);
    }
    stream = opened;
    rules.connected();
    long openedNanos = System.nanoTime();
    try (opened) {
      boolean isRepeat = from != From.NOW && !begun.complete(true);
      if (isRepeat && position() == Position.START_OF_LIST && !isClosed()) {
        calls
            .settings()
            .warnings()
            .accept("the watch in keyspace " + calls.keyspace() + " lists all keys again");
        listener.onReset();
      }
      return follow(opened);
    } finally {
      if (System.nanoTime() - openedNanos >= LASTING_NANOS) {
        backoff = Backoff.endless();
      }
    }
  }

  private Optional<NotDoneException> follow(WatchStream events) {
    while (!isClosed()) {
      ServerEvents.Event event;
      Optional<Change> change;
      try {
        Optional<ServerEvents.Event> next = events.next();
        if (next.isEmpty() || isClosed()) {
          break;
        }
        event = next.get();
        // Heartbeats and the events of newer nodes only move the cursor.
        boolean isChange = event.name().isEmpty() && !event.data().isEmpty();
        change = isChange ? Optional.of(events.change(event)) : Optional.empty();
      } catch (NotDoneException ended) {
        return Optional.of(ended);
      }
      change.ifPresent(listener::onChange);
      if (event.name().equals("listed")) {
        listener.onListed();
      }
      boolean isListedKey = change.isPresent() && position() != Position.CHANGES;
      if (!isListedKey) {
        event.id().ifPresent(this::moveCursor);
      } else if (event.id().isPresent()) {
        listCursor = event.id();
      }
    }
    return Optional.empty();
  }

  private void moveCursor(String next) {
    boolean hasMoved = !cursor.equals(Optional.of(next));
    cursor = Optional.of(next);
    begun.complete(true);
    if (hasMoved && !isClosed()) {
      listener.onCursor(next);
    }
  }

  private void recover(NotDoneException failure) {
    Position stoppedAt = position();
    WatchRules.Step step = rules.after(failure.problem(), stoppedAt, System.nanoTime());
    if (step == WatchRules.Step.FAIL) {
      throw failure;
    }
    if (step == WatchRules.Step.LIST_AGAIN) {
      cursor = Optional.empty();
      listCursor = Optional.empty();
    }
    // A list that can't go on has lost neither its node nor a change, so onReset alone reports it.
    if (step != WatchRules.Step.LIST_AGAIN || stoppedAt != Position.WITHIN_LIST) {
      listener.onRetry(failure);
    }
  }

  Optional<String> cursor() {
    return cursor;
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /** The thread checks {@code closed} after it has set {@code stream}, so none stays open. */
  void close() {
    closed.countDown();
    WatchStream open = stream;
    if (open != null) {
      open.close();
    }
  }
}
