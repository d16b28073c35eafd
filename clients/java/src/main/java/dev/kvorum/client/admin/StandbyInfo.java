package dev.kvorum.client.admin;

import java.util.Optional;

/**
 * A standby, or a keyspace that was one: an element of {@code GET /admin/standbys}.
 *
 * @param id that of its keyspace
 * @param name that it gets when it is promoted
 * @param phase {@code copying}, {@code following}, {@code switching}, {@code stalled}, {@code
 *     stopped}, {@code promoting}, or after the promotion "switched" or "forced"
 * @param dataAtMillis the moment of the source that it has, by the source's date; empty during the
 *     first copy
 * @param lagMillis at least the age of that moment; empty during the first copy and after the
 *     promotion
 * @param problem why it is stalled or stopped, or why its last round has failed
 * @param switches counts the requests for a planned switch
 * @param switchFailure why the last of them has ended without a promotion
 */
public record StandbyInfo(
    String id,
    String name,
    String phase,
    Source source,
    Optional<Long> dataAtMillis,
    Optional<Long> lagMillis,
    Optional<String> problem,
    long switches,
    Optional<String> switchFailure) {
  StandbyInfo(JsonMembers json) {
    this(
        json.text("id"),
        json.text("name"),
        json.text("phase"),
        new Source(json.object("source")),
        json.optionalLong("dataAtMillis"),
        json.optionalLong("lagMillis"),
        json.optionalText("problem"),
        json.longValue("switches"),
        json.optionalText("switchFailure"));
  }

  public boolean isPromoted() {
    return phase.equals("switched") || phase.equals("forced");
  }

  /** The keyspace that a standby follows. */
  public record Source(String cluster, String id, String name) {
    Source(JsonMembers json) {
      this(json.text("cluster"), json.text("id"), json.text("name"));
    }
  }
}
