package dev.kvorum.kvnode.http.usage;

import dev.kvorum.kvnode.admission.ProcessorThrottle;
import dev.kvorum.kvnode.admission.UserRateLimits;
import dev.kvorum.kvnode.http.common.RefusedRequests;

/** Where the requests of a node are counted, limited and logged. */
public record Accounting(
    NodeUsage usage,
    UserRateLimits limiter,
    ProcessorThrottle throttle,
    WriteLog writes,
    RefusedRequests refusals) {}
