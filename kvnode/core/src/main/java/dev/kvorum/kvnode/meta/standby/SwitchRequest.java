package dev.kvorum.kvnode.meta.standby;

/**
 * The last request for a planned switch to a standby. Each gets one attempt.
 *
 * @param number counts the requests; 0 before the first
 * @param failure why it has ended without a promotion; empty otherwise
 */
public record SwitchRequest(long number, boolean isOpen, String failure) {
  static final SwitchRequest NONE = new SwitchRequest(0, false, "");

  public SwitchRequest next() {
    return new SwitchRequest(number + 1, true, "");
  }

  /** Without effect if it has ended. */
  public SwitchRequest failed(String why) {
    return isOpen ? new SwitchRequest(number, false, why) : this;
  }
}
