package dev.kvorum.kvnode.log;

/** A value and the location of its record, which keeps its segment alive. */
record RecordedValue<T>(T value, RecordLocation place) {

  static <T> RecordedValue<T> of(T value, RecordLocation recordLocation) {
    recordLocation.segment().addLive(recordLocation.bytes());
    return new RecordedValue<>(value, recordLocation);
  }

  void release() {
    place.segment().addLive(-place.bytes());
  }
}
