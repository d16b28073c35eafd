package dev.kvorum.client;

/** How long a call waits when all nodes answer that its user is above the rate limit. */
enum RateLimitWait {
  /** The call fails at once, and its owner decides when to call again. */
  NONE,
  /** The wait counts against the timeout. */
  WITHIN_TIMEOUT,
  /** The timeout begins anew after each wait. Only reads may use this. */
  ENDLESS
}
