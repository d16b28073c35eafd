package dev.kvorum.client;

/** How long a call waits when all nodes answer that its user is above the rate limit. */
enum RateLimitWait {
  /** The call fails at once, and its owner decides when to call again. */
  NONE,
  /** The wait counts against the timeout. */
  WITHIN_TIMEOUT,
  /**
   * The timeout begins anew after each wait. The request is then a new call, so this is only for
   * reads, and for writes that end as soon as they are in doubt.
   */
  ENDLESS;

  /** The option {@code timeout} is the caller's own limit, which ends any wait. */
  RateLimitWait limitedBy(CallOptions options) {
    return options.has(Option.Kind.TIMEOUT) ? WITHIN_TIMEOUT : this;
  }
}
