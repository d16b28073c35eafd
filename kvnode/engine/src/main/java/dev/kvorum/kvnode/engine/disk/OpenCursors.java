package dev.kvorum.kvnode.engine.disk;

import java.util.ArrayList;
import java.util.List;

/** The cursors of one view. Closing the view closes them. */
public final class OpenCursors {

  private final List<LibraryCursor> open = new ArrayList<>();

  /** Adds a cursor and forgets the closed ones. */
  public LibraryCursor add(LibraryCursor cursor) {
    open.removeIf(LibraryCursor::isClosed);
    open.add(cursor);
    return cursor;
  }

  public void close() {
    open.forEach(LibraryCursor::close);
  }
}
