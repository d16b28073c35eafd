package dev.kvorum.kvnode.sim.standbys;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** All that the copiers of one standby have asked for, apart from reading the maps. */
final class CopierRequests {
  private final List<Runnable> copies = new ArrayList<>();
  private final Map<Long, Span> cutsByDate = new HashMap<>();
  private long answers;
  private String last = "";
  private Optional<String> stop = Optional.empty();

  /**
   * @param copy sends the request once more
   */
  void sent(String what, Runnable copy) {
    last = what;
    copies.add(copy);
  }

  /** The next copier that is about to send such a request freezes. */
  void stopBefore(String what) {
    stop = Optional.of(what);
  }

  boolean takeStopBefore(String what) {
    boolean stops = stop.equals(Optional.of(what));
    stop = stop.filter(_ -> !stops);
    return stops;
  }

  boolean awaitsStop() {
    return stop.isPresent();
  }

  void answered() {
    answers++;
  }

  /** Requests and their answers. */
  long count() {
    return copies.size() + answers;
  }

  String last() {
    return last;
  }

  /** Copies of some requests arrive now, as if a proxy had held them back. */
  void replay(Predicate<Runnable> isChosen) {
    copies.stream().filter(isChosen).forEach(Runnable::run);
  }

  void made(Cut cut, Span when) {
    cutsByDate.merge(cut.atMillis(), when, Span::and);
  }

  /** When the source's keys were as a round has them. */
  Span timeOf(StandbyCut round) {
    return Objects.requireNonNull(cutsByDate.get(round.atMillis()));
  }
}
