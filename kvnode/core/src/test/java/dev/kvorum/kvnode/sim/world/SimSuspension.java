package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.tcp.SimulatedAdmission;
import dev.kvorum.kvnode.sim.SimContext;
import java.util.Optional;

/**
 * Handles what other nodes show a process when they connect: new boots and refusals. A refused
 * process asks the others until a majority has decided whether it is a member.
 */
final class SimSuspension implements SimulatedAdmission.Listener {

  private static final long ASK_NANOS = 250 * MILLI;

  private final SimContext context;
  private final SimProcess process;
  private final SimNode node;
  private long rounds;

  SimSuspension(SimContext context, SimProcess process) {
    this.context = context;
    this.process = process;
    node = process.node();
  }

  @Override
  public void booted(long other) {
    process.peerEvents().booted(other, 0);
  }

  @Override
  public void refused(long by) {
    node.note("refused", "by " + Long.toUnsignedString(by));
    node.suspensionChecker().refused(by);
  }

  @Override
  public void suspended() {
    rounds++; // earlier answers say nothing of this refusal
    node.becameSuspended();
    process.background().execute(this::askWhetherMember);
  }

  @Override
  public void outdated() {
    process.peerEvents().outdated("a majority has seen later boots");
  }

  @Override
  public void removed() {
    process.peerEvents().removed("a majority knows that it has left");
  }

  /** Writes the suspension to the disk, and then asks the other nodes until it is decided. */
  private void askWhetherMember() {
    if (process.membership.suspension().boot().isEmpty()) {
      process.membership.suspension().set(node.boots());
      context.totals().count("old disks refused");
    }
    pollWitnesses();
  }

  /** Asks all witnesses again and again; answers to earlier rounds are ignored. */
  private void pollWitnesses() {
    if (process.isSuspended()) {
      long round = ++rounds;
      for (long witness : process.admission().beginPollingRound()) {
        PeerAddress place =
            process
                .map()
                .flatMap(state -> state.node(witness))
                .flatMap(info -> PeerAddress.parse(info.address()))
                .orElseThrow();
        node.network()
            .askForAdmission(
                node,
                place,
                (other, refusal) -> {
                  if (round == rounds && node.isRunning(process)) {
                    answered(witness, other, refusal);
                  }
                });
      }
      node.after(ASK_NANOS, this::pollWitnesses);
    }
  }

  private void answered(long place, long other, Optional<PeerRefusal> refusal) {
    if (process.isSuspended()) {
      node.note("asked", Long.toUnsignedString(other) + " says " + refusal);
      node.suspensionChecker().answered(place, refusal.isEmpty(), process.map());
      process.admission().answered(place, other, refusal, process.membership.suspension());
      if (!process.isSuspended()) {
        context.totals().count("nodes let in again");
        node.becameMember();
      }
    }
  }
}
