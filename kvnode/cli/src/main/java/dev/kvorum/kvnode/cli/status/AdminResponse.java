package dev.kvorum.kvnode.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;

/** The response of one admin port to a request for its node's status. */
public sealed interface AdminResponse {

  Endpoint endpoint();

  /**
   * @param document as it was sent
   */
  record Success(Endpoint endpoint, NodeStatus status, JsonNode document)
      implements AdminResponse {}

  /**
   * @param why for people
   */
  record Failure(Endpoint endpoint, String why) implements AdminResponse {}
}
