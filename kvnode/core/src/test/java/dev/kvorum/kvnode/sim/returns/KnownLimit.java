package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.kvnode.sim.SimContext;

/** What these seeds excuse or leave out, because the manual names it as a limit. */
enum KnownLimit {
  /** The reads and leases of a node whose clocks have all stood still are not judged. */
  ALL_CLOCKS_STOPPED(
      "develop/consistency.md",
      "a virtual machine that is paused with all its clocks may answer with an old value"),
  /** What an old disk does with leaderless replicas and with an only replica is not judged. */
  OLD_DISK_ALONE(
      "operate/disk-copies.md",
      "Until it reaches another node, an old copy serves what needs no other node"),
  /** A recent copy meets no other fault, and need not be recognised. */
  RECENT_COPY(
      "operate/disk-copies.md",
      "A copy that is less than five minutes old passes if nothing proves it old"),
  /** A single node gets no old disk, and all peers see a newer state before one is put back. */
  NOTHING_NEWER_SEEN(
      "operate/disk-copies.md",
      "A single node recognizes nothing. Neither does a peer that has seen nothing newer than the copy"),
  /** A given-up node may acknowledge a write after it has waited for meta in vain. */
  FENCE_UNHEARD("operate/lost-shards.md", "But it serves if they don't answer within some seconds"),
  /** A recent clone starts only after each node has had an answer from the original. */
  ORIGINAL_UNHEARD("operate/disk-copies.md", "takes a recent clone for a restart of that original"),
  /** Keys may outlive their TTLs, because each round has a sleep, an outage or a wrong date. */
  LIFE_PROLONGED("reference/limits.md", "These events prolong its life"),
  /** No node restarts while all machines have a date that no shard has seen going back. */
  SHARED_DATE_JUMPS_FORWARD(
      "operate/clocks.md", "If their date jumps forward in the last seconds before they stop"),
  /** No long wait or sleep of all nodes coincides with a step back that no shard has logged. */
  STEP_DURING_OUTAGE(
      "operate/clocks.md",
      "They can't see the part of a step that an outage at the same time makes up for"),
  /** The shards don't run until they forget, if a paused machine's requests may be held back. */
  FIRST_REQUESTS_DELAYED(
      "develop/retries.md",
      "if the network delays its first requests to other nodes by over two seconds"),
  /** A step back is longer than all outages before its correction. */
  OUTAGES_ADD_UP(
      "operate/clocks.md", "They also take outages that add up to the step for its return"),
  /** In a run that replaces a disk, writes with {@code w=one} need not be kept. */
  WRITE_TO_ONE_LOST_DISK(
      "develop/leaderless.md", "A write with `w=one` is lost if the only disk that has it is lost");

  /** Below {@code docs}. */
  final String page;

  /** The words of that page. */
  final String reason;

  KnownLimit(String page, String reason) {
    this.page = page;
    this.reason = reason;
  }

  void excuse(SimContext context) {
    context.totals().count("excused: " + this);
  }
}
