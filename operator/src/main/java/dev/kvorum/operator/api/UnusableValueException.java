package dev.kvorum.operator.api;

/** Refuses a value while it is read. Jackson wraps it in an exception that has the field's path. */
final class UnusableValueException extends IllegalArgumentException {

  private static final long serialVersionUID = 1;

  /**
   * @param flaw the rest of a sentence that begins with the value
   */
  UnusableValueException(String flaw) {
    super(flaw);
  }
}
