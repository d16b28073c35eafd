package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import java.util.Optional;

/** Merges the layers of one state with a snapshot of its table. */
final class BufferedView implements View {

  private final BufferedState bufferedState;
  private final TableSnapshot tableSnapshot;
  private boolean closed;

  /**
   * @param bufferedState its generation was acquired by the caller and is released by {@link
   *     #close}
   * @param tableSnapshot not beyond the position of {@code bufferedState}
   */
  BufferedView(BufferedState bufferedState, TableSnapshot tableSnapshot) {
    this.bufferedState = bufferedState;
    this.tableSnapshot = tableSnapshot;
  }

  @Override
  public long appliedIndex() {
    return bufferedState.position().appliedIndex();
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    checkOpen();
    Optional<byte[]> change = bufferedState.change(key);
    return change.isPresent() ? BufferedState.valueOf(change.get()) : tableSnapshot.get(key);
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    checkOpen();
    return bufferedState.scan(tableSnapshot.scan(range, direction), range, direction);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      tableSnapshot.close();
      bufferedState.generation().release();
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new EngineException(
          Reason.CLOSED, "this view of " + bufferedState.generation() + " is closed");
    }
  }
}
