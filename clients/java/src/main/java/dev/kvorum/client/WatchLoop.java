package dev.kvorum.client;

import dev.kvorum.client.call.Backoff;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.http.ServerEvents;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
  private volatile boolean isClosed;
  private Backoff backoff = Backoff.endless();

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
      while (!isClosed) {
        Optional<NotDoneException> failure = connect();
        if (failure.isPresent() && !isClosed) {
          recover(failure.get());
        }
        if (!isClosed && !backoff.pause()) {
          throw WatchStream.notDone(calls, new CallFailedException("the thread is interrupted"));
        }
      }
    } catch (Throwable end) { // a listener in Kotlin may throw a checked exception
      if (!begun.completeExceptionally(end) && !isClosed) {
        listener.onError(end);
      }
    }
  }

  /** Returns why a stream has ended, unless in order. Exceptions of the listener pass through. */
  private Optional<NotDoneException> connect() {
    WatchStream opened;
    try {
      opened = new WatchStream(calls, request, cursor.orElse(from.text));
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
      if (isRepeat && cursor.isEmpty() && !isClosed) {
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
    while (!isClosed) {
      ServerEvents.Event event;
      Optional<Change> change;
      try {
        Optional<ServerEvents.Event> next = events.next();
        if (next.isEmpty() || isClosed) {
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
      if (event.id().isPresent()) {
        boolean hasMoved = !cursor.equals(event.id());
        cursor = event.id();
        begun.complete(true);
        if (hasMoved && !isClosed) {
          listener.onCursor(event.id().get());
        }
      }
    }
    return Optional.empty();
  }

  private void recover(NotDoneException failure) {
    WatchRules.Step step = rules.after(failure.problem(), System.nanoTime());
    if (step == WatchRules.Step.FAIL) {
      throw failure;
    }
    if (step == WatchRules.Step.LIST_AGAIN) {
      cursor = Optional.empty();
    }
    listener.onRetry(failure);
  }

  Optional<String> cursor() {
    return cursor;
  }

  /** The thread checks {@code isClosed} after it has set {@code stream}, so none stays open. */
  void close() {
    isClosed = true;
    WatchStream open = stream;
    if (open != null) {
      open.close();
    }
  }
}
