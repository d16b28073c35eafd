package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.shard.machine.result.Limit;

/** The memory of one response, until it is closed. For the thread of its request. */
public final class AnswerMemory implements AutoCloseable {

  private final ValueMemory phase;
  private int reservedBytes;

  public AnswerMemory(ValueMemory phase) {
    this.phase = phase;
  }

  /**
   * Returns the response if there is memory for it, and otherwise a refusal. A service calls it as
   * soon as it has a large value, before it may wait for anything.
   */
  public HttpResponse keepOrRefuse(HttpResponse response) {
    int bytes = response.bytes();
    if (bytes > reservedBytes) {
      if (!phase.claim(bytes)) {
        return Problems.busy(Limit.REQUEST_MEMORY);
      }
      phase.release(reservedBytes);
      reservedBytes = bytes;
    }
    return response;
  }

  @Override
  public void close() {
    phase.release(reservedBytes);
  }
}
