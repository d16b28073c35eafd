package dev.kvorum.kvnode.log;

import java.io.IOException;

/** The disk has no room for the next segment. The log is unchanged, and may try again. */
final class NoRoomException extends IOException {
  NoRoomException(IOException cause) {
    super("the disk has no room for the log; free space or grow the volume", cause);
  }
}
