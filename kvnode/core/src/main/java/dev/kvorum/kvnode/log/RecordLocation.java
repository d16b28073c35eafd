package dev.kvorum.kvnode.log;

/** The location of a record. */
record RecordLocation(Segment segment, int offset, int bytes) {}
