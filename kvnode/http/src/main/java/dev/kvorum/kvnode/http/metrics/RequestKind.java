package dev.kvorum.kvnode.http.metrics;

/** The {@code operation} label of request metrics. */
public enum RequestKind {
  GET("get"),
  PUT("put"),
  DELETE("delete"),
  TOUCH("touch"),
  ADD("add"),
  SCAN("scan"),
  BATCH("batch"),
  OTHER("other");

  private final String label;

  RequestKind(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }
}
