package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.SurvivorInfo;
import dev.kvorum.kvnode.text.ProgressText;
import dev.kvorum.kvnode.text.SizeText;
import dev.kvorum.kvnode.text.TimeText;
import java.util.List;
import java.util.stream.Stream;

/** Describes for people from which survivors lost shards go on. Pure. */
record SurvivorText(SurvivorInfo plan) {

  static final String RISKS =
      """
      A survivor may lack the last writes that its shard has acknowledged. These writes are lost.
      So a transaction may be torn, a lock that was released may return, and one that is held may be granted twice.
      The keys get new ETags, and watches of them end with 410.
      """;

  List<String> lines() {
    return Stream.concat(
            plan.parts().stream()
                .map(
                    part ->
                        LossText.line(part.shard(), part.hashFrom(), part.hashTo(), fate(part))),
            refusedLines())
        .toList();
  }

  Stream<String> refusedLines() {
    return plan.refused().stream().map(SurvivorText::line);
  }

  boolean namesAnyReplica() {
    return hasSources() || !plan.refused().isEmpty();
  }

  boolean hasSources() {
    return plan.parts().stream().anyMatch(part -> part.source().isPresent());
  }

  /** Whether some hashes that still await a decision have no survivor. */
  boolean hasGaps() {
    return gaps().findAny().isPresent();
  }

  /** Whether it leaves out hashes for which another plan has a survivor. */
  boolean hasGapsBeyond(SurvivorText other) {
    return gaps()
        .anyMatch(
            gap ->
                other
                    .gaps()
                    .noneMatch(
                        known ->
                            known.hashFrom() <= gap.hashFrom() && gap.hashTo() <= known.hashTo()));
  }

  private Stream<SurvivorInfo.Part> gaps() {
    return undecided().filter(part -> part.source().isEmpty());
  }

  /** The ids of the replicas for the hashes that still await a decision. */
  List<String> sources() {
    return undecided()
        .flatMap(part -> part.source().stream())
        .map(SurvivorInfo.Source::replica)
        .distinct()
        .toList();
  }

  /** Whether another plan takes the same hashes from the same replicas. */
  boolean choosesAs(SurvivorText other) {
    return choices().equals(other.choices());
  }

  private List<String> choices() {
    return undecided()
        .map(
            part ->
                "%d-%d %s"
                    .formatted(
                        part.hashFrom(),
                        part.hashTo(),
                        part.source().map(SurvivorInfo.Source::replica).orElse("")))
        .toList();
  }

  private Stream<SurvivorInfo.Part> undecided() {
    return plan.parts().stream().filter(part -> part.fill().isEmpty());
  }

  private static String fate(SurvivorInfo.Part part) {
    if (part.source().isEmpty()) {
      return part.fill().isPresent() ? "goes on empty" : "no usable replica is left";
    }
    SurvivorInfo.Source source = part.source().get();
    String replica = "replica %s on %s".formatted(source.replica(), source.node());
    if (part.fill().isPresent()) {
      long done = part.fill().get().doneBytes();
      return "is being filled from %s: %s"
          .formatted(replica, ProgressText.of(done, Math.max(0, source.bytes() - done), 0));
    }
    return "%s survives, with %s; %s%s"
        .formatted(
            replica,
            SizeText.rounded(source.bytes()),
            source
                .lastWriteAgeMs()
                .map(age -> "its last write was " + TimeText.rounded(age) + " ago")
                .orElse("it has no write"),
            source.suspect() ? "; it is a suspect, so some of its keys may be wrong" : "");
  }

  private static String line(SurvivorInfo.Refusal refused) {
    String why =
        switch (refused.reason()) {
          case "suspect" -> "it has differed from the other replicas, and a sound one is left";
          case "damaged" -> "its files are damaged";
          case "log-damaged" ->
              "the log of its node is damaged; a salvage of that disk may read it";
          case "incomplete" -> "it has no keys yet, or only a part of a copy";
          case "stuck" ->
              "it can't apply the end of its log, for lack of room or of another replica; a salvage of that disk reads the rest";
          case "silent" -> "its node doesn't answer";
          default -> refused.reason();
        };
    return "  replica %s of shard %s on %s is not used: %s"
        .formatted(refused.replica(), refused.shard(), refused.node(), why);
  }
}
