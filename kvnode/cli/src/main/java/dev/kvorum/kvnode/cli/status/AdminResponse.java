package dev.kvorum.kvnode.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.client.http.Endpoint;

/** The response of one admin port to a request for its node's status. */
public sealed interface AdminResponse {

  Endpoint endpoint();

  /**
   * @param document as it was sent
   */
  record Success(Endpoint endpoint, StatusInfo status, JsonNode document)
      implements AdminResponse {}

  /**
   * @param why for people
   */
  record Failure(Endpoint endpoint, String why) implements AdminResponse {}
}
