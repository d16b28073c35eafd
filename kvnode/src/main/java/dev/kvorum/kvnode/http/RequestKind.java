package dev.kvorum.kvnode.http;


/** The {@code operation} label of request metrics. */
enum RequestKind {
  GET("get"),
  PUT("put"),
  DELETE("delete"),
  TOUCH("touch"),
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
