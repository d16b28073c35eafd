package dev.kvorum.chaos.run;

import dev.kvorum.chaos.history.Condition;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.run.TransactionLog.Seen;

/** A line of an atomic batch. Keys and values have no character that JSON escapes. */
sealed interface BatchLine {

  String key();

  String json();

  /** The line in the history of its key, where a check is a get. */
  default Input input() {
    return Input.get();
  }

  record Get(String key) implements BatchLine {
    @Override
    public String json() {
      return "{\"op\":\"get\",\"key\":\"%s\"}".formatted(key);
    }
  }

  record Check(String key, Seen expected) implements BatchLine {
    @Override
    public String json() {
      return "{\"op\":\"check\",\"key\":\"%s\",%s}".formatted(key, condition(expected));
    }
  }

  record Put(String key, Seen expected, String value) implements BatchLine {
    @Override
    public String json() {
      return "{\"key\":\"%s\",\"value\":\"%s\",%s}".formatted(key, value, condition(expected));
    }

    @Override
    public Input input() {
      return Input.put(
          value,
          expected.isMissing() ? Condition.IF_ABSENT : Condition.ifVersion(expected.version()));
    }
  }

  private static String condition(Seen expected) {
    return expected.isMissing()
        ? "\"ifNoneMatch\":\"*\""
        : "\"ifMatch\":\"\\\"%s\\\"\"".formatted(Long.toUnsignedString(expected.version()));
  }
}
