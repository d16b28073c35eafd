package dev.kvorum.kvnode.meta.nodes;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.json.NodeIdJson;

/**
 * Lets one node stop, and no other until it ends (safety rule 18). It is committed first, so that
 * nothing risky begins any more, and only then it is checked whether stopping is safe.
 *
 * @param boot of the node when it was given: with a higher one it has been stopped and is back
 */
public record StopPermit(
    @JsonSerialize(using = NodeIdJson.Writer.class)
        @JsonDeserialize(using = NodeIdJson.Reader.class)
        long node,
    long boot,
    long untilMillis) {

  /** No permit lasts longer: one that seems to was granted by a clock that was ahead. */
  public static final long LONGEST_MILLIS = 3_600_000;
}
