package dev.kvorum.kvnode.cli.bulk;

/** Gets the last answer to each line, on the threads that send. */
interface LineListener {

  /** Throws to end the run. */
  void ended(ImportBatch batch, int index, LineAnswer answer);

  /** What a message calls a line of a batch. */
  String name(ImportBatch batch, int index);
}
