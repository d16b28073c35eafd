package dev.kvorum.kvnode.engine;

import java.nio.file.Path;

/** An engine, or a wrapper around one, that the engine tests run against. */
public interface EngineSubject {

  EngineStore open(Path directory);

  /** Closes the store like a crash of the process: unflushed changes are lost. */
  void crash(EngineStore store);
}
