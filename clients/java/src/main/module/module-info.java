/** The Java client of Kvorum: see {@link dev.kvorum.client.Kvorum}. */
module dev.kvorum.client {
  requires com.fasterxml.jackson.core;
  requires static com.fasterxml.jackson.databind;
  requires static net.javacrumbs.shedlock.core;
  requires static org.jspecify;

  exports dev.kvorum.client;
  exports dev.kvorum.shedlock;
}
