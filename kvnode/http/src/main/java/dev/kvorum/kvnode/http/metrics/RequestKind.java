package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.shard.machine.command.Command;
import java.util.List;
import java.util.stream.Stream;

/** The {@code operation} label of request metrics. A {@link LoadSample} depends on the order. */
public enum RequestKind {
  GET("get"),
  PUT("put"),
  DELETE("delete"),
  TOUCH("touch"),
  ADD("add"),
  SCAN("scan"),
  BATCH("batch"),
  OTHER("other");

  public static final List<RequestKind> OF_KEYS =
      Stream.of(values()).filter(kind -> kind != OTHER).toList();

  /** Those that a line of a batch can have; they come first. */
  static final List<RequestKind> OF_LINES = List.of(GET, PUT, DELETE, TOUCH, ADD);

  private final String label;

  RequestKind(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  public static RequestKind of(Command command) {
    return switch (command) {
      case Command.Put _ -> PUT;
      case Command.Delete _ -> DELETE;
      case Command.Touch _ -> TOUCH;
      case Command.Add _ -> ADD;
      default -> BATCH;
    };
  }
}
