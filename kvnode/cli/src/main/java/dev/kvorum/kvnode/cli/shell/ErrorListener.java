package dev.kvorum.kvnode.cli.shell;

/** A command that is told of its errors and those of its verbs, after they were printed. */
public interface ErrorListener {

  /** Each text is one line, and free of secrets. */
  void failed(String error, String advice);
}
