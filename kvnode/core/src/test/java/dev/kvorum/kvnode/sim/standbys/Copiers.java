package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.sim.world.OutsideProcess;
import dev.kvorum.kvnode.standby.Copier;
import dev.kvorum.kvnode.standby.CopierException;
import dev.kvorum.kvnode.standby.Link;
import dev.kvorum.kvnode.standby.SiteException;
import dev.kvorum.kvnode.standby.StandbyStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The processes of {@code kv standby follow} for one standby. A supervisor starts the newest one
 * again when it fails.
 */
final class Copiers {
  final CopierRequests requests = new CopierRequests();
  private final Side source;
  private final Side target;
  private final StandbyStart.Choices choices;
  private final SplittableRandom random;
  private final List<OutsideProcess> processes = new ArrayList<>();
  private final List<String> said = new ArrayList<>();
  private Optional<OutsideProcess> supervised = Optional.empty();
  private Optional<CopierException> finalFailure = Optional.empty();

  Copiers(Side source, Side target, StandbyStart.Choices choices) {
    this.source = source;
    this.target = target;
    this.choices = choices;
    random = target.random.split();
  }

  /** Starts one more. The others go on until they notice it. */
  void start() {
    var process = new OutsideProcess(target.context, random.split());
    processes.add(process);
    supervised = Optional.of(process);
    var from = new SimSite(source, process, requests);
    var to = new SimSite(target, process, requests);
    var link =
        new Link(
            from,
            Side.NAME,
            to,
            Side.NAME,
            random.nextLong(1, Long.MAX_VALUE),
            process.clock(),
            process.threads(),
            this::say);
    process
        .threads()
        .execute(
            () -> {
              try {
                say("promoted " + Copier.follow(link, choices, to.firstCopyFrom(from)));
              } catch (CopierException | SiteException e) {
                say(e.getMessage());
                if (e instanceof CopierException failure
                    && failure.isFinal()
                    && isSupervised(process)) {
                  finalFailure = Optional.of(failure);
                } else {
                  target
                      .context
                      .events()
                      .after(
                          SECOND,
                          () -> {
                            if (isSupervised(process)) {
                              start();
                            }
                          });
                }
              }
              process.kill();
            });
  }

  private boolean isSupervised(OutsideProcess process) {
    return supervised.equals(Optional.of(process));
  }

  void kill() {
    supervised = Optional.empty();
    processes.forEach(OutsideProcess::kill);
  }

  void freeze() {
    processes.forEach(OutsideProcess::freeze);
  }

  void thaw() {
    processes.forEach(OutsideProcess::thaw);
  }

  /** Why the newest has ended for good. */
  Optional<CopierException> finalFailure() {
    return finalFailure;
  }

  List<String> said() {
    return said;
  }

  private void say(String line) {
    said.add(line);
    target.context.trace().note("copier", 1, line.hashCode(), () -> line);
  }
}
