package dev.kvorum.kvnode;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** The messages of one logger while this is open. */
public final class CapturedLog extends Handler implements AutoCloseable {

  private final Logger logger;
  private final Level level;
  private final List<LogRecord> records = new CopyOnWriteArrayList<>();

  public CapturedLog(String name) {
    logger = Logger.getLogger(name);
    level = logger.getLevel();
    logger.setLevel(Level.INFO);
    logger.setUseParentHandlers(false);
    logger.addHandler(this);
  }

  public List<String> lines() {
    return records.stream().map(LogRecord::getMessage).toList();
  }

  public List<String> with(String part) {
    return lines().stream().filter(line -> line.contains(part)).toList();
  }

  public List<String> startingWith(String beginning) {
    return lines().stream().filter(line -> line.startsWith(beginning)).toList();
  }

  public List<LogRecord> records() {
    return List.copyOf(records);
  }

  public void clear() {
    records.clear();
  }

  @Override
  public void publish(LogRecord line) {
    records.add(line);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
    logger.setUseParentHandlers(true);
    logger.setLevel(level);
  }
}
