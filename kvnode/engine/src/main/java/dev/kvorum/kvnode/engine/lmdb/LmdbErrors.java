package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;

/** Translates errors of LMDB into {@link EngineException}s. */
final class LmdbErrors {

  private static final int ENOSPC = 28;
  private static final int EIO = 5;

  /** Others may have deleted some files since the write failed. */
  private static final long FULL_DISK_FREE_BYTES = 64 << 20;

  private LmdbErrors() {}

  /**
   * @param deed the failed action with its replica and path, as the begin of the message
   */
  static EngineException of(String deed, LmdbException e) {
    Reason reason = reason(e);
    return new EngineException(reason, deed + ": " + e.getMessage() + advice(reason, e), e);
  }

  /** LMDB reports a write of which only a part has fitted on the disk as EIO. */
  static EngineException ofCommit(String deed, LmdbException e, long freeBytes) {
    return e instanceof LmdbNativeException system
            && system.resultCode() == EIO
            && freeBytes < FULL_DISK_FREE_BYTES
        ? FileErrors.diskFull(deed, e)
        : of(deed, e);
  }

  private static Reason reason(LmdbException e) {
    return switch (e) {
      case LmdbNativeException.ConstantDerivedException system when system.resultCode() == ENOSPC ->
          Reason.DISK_FULL;
      case LmdbNativeException.PageCorruptedException _,
          LmdbNativeException.PageNotFoundException _,
          Env.FileInvalidException _,
          Env.VersionMismatchException _ ->
          Reason.DAMAGED;
      default -> Reason.FAILED;
    };
  }

  private static String advice(Reason reason, LmdbException e) {
    return e instanceof Env.MapFullException ? "; a restart enlarges the map" : reason.advice();
  }
}
