package dev.kvorum.kvnode.http.admin;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Reads the bodies with the rows of restores and standbys, a few at a time. */
final class RowBodies {
  /** For a page, or one row with the largest key and value. */
  private static final int BYTES_MAX = RowPage.BYTES_MAX + (8 << 10);

  /** Requests with rows at once; each has a thread for every shard that it writes to. */
  private static final int REQUESTS_MAX = 8;

  /** The heap has a body, its rows as objects, and their commands. */
  private static final int BODY_COPIES = 6;

  private final HttpLimits limits;
  private final ValueMemory bodies;
  private final Semaphore requests = new Semaphore(REQUESTS_MAX);

  RowBodies(HttpLimits limits, RequestMemory memory) {
    this.limits = limits;
    bodies = memory.phase(memory.account().guaranteedBytes() / BODY_COPIES, BODY_COPIES);
  }

  /**
   * @param store runs while the body's memory is reserved
   */
  Answer<Void> read(ServerRequest request, Function<List<BackupRow>, Answer<Void>> store) {
    if (!requests.tryAcquire()) {
      return Answer.refused(new Outcome.Busy(Limit.RESTORE_BODIES));
    }
    try (var body =
        BodyReader.readValue(
            request,
            BYTES_MAX,
            bodies,
            System.nanoTime() + limits.timeouts().request().toNanos())) {
      return store.apply(decode(body.value()));
    } finally {
      requests.release();
    }
  }

  private static List<BackupRow> decode(byte[] body) {
    try {
      return RowPage.decodeRows(body);
    } catch (IllegalArgumentException e) {
      throw JsonRequestBody.bad(
          "The body has no rows as 'kv backup restore' sends them: " + e.getMessage() + ".");
    }
  }

  /** Whether a key and its value have sizes that a client could write. */
  boolean fits(BackupRow row) {
    return row.key().length > 0
        && row.key().length <= limits.keyBytesMax()
        && row.value().length <= limits.valueBytesMax();
  }
}
