package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import io.helidon.webserver.http.ServerRequest;

/** Answers a DELETE that names a keyspace and no key. */
final class RangeDeletionService {

  RangeDeletionService(KeyValueStore store, HttpLimits limits, RequestMemory memory) {}

  HttpResponse answer(String keyspace, ServerRequest request, Caller caller) {
    return Problems.answer(
        ProblemType.BAD_KEY,
        "The key is empty. Keys are at /kv/{keyspace}/{key}; GET /kv/{keyspace} lists them.");
  }
}
