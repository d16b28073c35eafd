package dev.kvorum.kvnode.flood;

import java.util.function.Function;

/** The kinds of request in the API. Each names its operation in the OpenAPI document. */
public enum FloodKind {
  GET("getKey", at -> at.request("GET", at.storedKey(), "")),
  HEAD("headKey", at -> at.request("HEAD", at.storedKey(), "")),
  PUT("putKey", at -> at.request("PUT", at.ownKey("put"), at.value(1 << 20))),
  ADD("patchKey", at -> at.request("PATCH", at.ownKey("add") + "&add=1", "")),
  TOUCH("patchKey", at -> at.request("PATCH", at.storedKey() + "&ttl=24h", "")),
  DELETE("deleteKey", at -> at.request("DELETE", at.ownKey("put"), "")),
  SCAN("scan", at -> at.scan("")),
  COUNT("scan", at -> at.scan("&count=true")),
  SNAPSHOT("scan", at -> at.scan("&snapshot=true")),
  BATCH_OF_PUTS("batch", at -> at.batch("", at.puts(65_536, 70))),
  BATCH_OF_GETS("batch", at -> at.batch("", at.gets(65_536))),
  ATOMIC_GET("batch", at -> at.batch("&atomic=true", at.gets(1))),
  TRANSACTION("batch", at -> at.batch("&atomic=true", at.puts(512, 1_980))),
  DELETE_RANGE("deleteRange", at -> at.request("DELETE", at.ownRange(), "")),
  WATCH("watch", at -> at.watch("")),
  FEED("watch", at -> at.watch("&changes=all")),
  HEALTH("health", at -> at.request("GET", "/health/live", "")),
  KEYSPACE_HEALTH("keyspaceHealth", at -> at.request("GET", "/health/keyspaces/default", "")),
  OPEN_API("openApi", at -> at.request("GET", "/openapi.json", "")),

  // The records of these stay for ten minutes, so they come last.
  PUT_WITH_WRITER(
      "putKey",
      at -> at.request("PUT", at.ownKey("put") + FloodClient.NEW_WRITER, at.value(1 << 20))),
  BATCH_WITH_WRITER("batch", at -> at.batch(FloodClient.NEW_WRITER, at.puts(256, 1)));

  private final String operation;

  private final Function<FloodClient, FloodClient.Request> request;

  FloodKind(String operation, Function<FloodClient, FloodClient.Request> request) {
    this.operation = operation;
    this.request = request;
  }

  public String operation() {
    return operation;
  }

  FloodClient.Request of(FloodClient client) {
    return request.apply(client);
  }
}
