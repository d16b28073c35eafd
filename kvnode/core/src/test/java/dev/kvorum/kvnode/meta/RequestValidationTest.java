package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.BeginMove;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.OperationCommand.Abort;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.RangeCommand.Absorb;
import dev.kvorum.kvnode.meta.RangeCommand.BeginMerge;
import dev.kvorum.kvnode.meta.RequestRefusal.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestValidationTest {

  private static final long A = -1;
  private static final long B = -2;
  private static final long C = -3;
  private static final long D = -4;
  private static final long STRANGER = 77;

  /** Shard 1 has replicas on the first three of four nodes. */
  private final ScriptedCluster cluster = ScriptedCluster.formed(4, 3, 2);

  @Test
  void validRequestsAreAccepted() {
    assertEquals(Optional.empty(), RequestValidation.drain(cluster.state, A));
    assertEquals(Optional.empty(), RequestValidation.undrain(cluster.state, A));
    assertEquals(Optional.empty(), RequestValidation.move(cluster.state, 1, A, D));
    assertEquals(Optional.empty(), RequestValidation.shards(cluster.state, "default", 1));
    assertEquals(Optional.empty(), RequestValidation.shards(cluster.state, "default", 256));
  }

  @Test
  void errorsForUnknownIdsListTheKnownOnes() {
    refused(
        Kind.UNKNOWN,
        "there are 18446744073709551615 (node 0)",
        RequestValidation.drain(cluster.state, STRANGER));
    refused(
        Kind.UNKNOWN, "there is no node 77", RequestValidation.undrain(cluster.state, STRANGER));
    refused(Kind.UNKNOWN, "there is no node 77", RequestValidation.remove(cluster.state, STRANGER));
    refused(
        Kind.UNKNOWN, "there is no node 77", RequestValidation.move(cluster.state, 1, A, STRANGER));
    refused(Kind.UNKNOWN, "there are 1, 2", RequestValidation.move(cluster.state, 9, A, D));
    refused(Kind.UNKNOWN, "there is default", RequestValidation.shards(cluster.state, "other", 3));
    refused(Kind.UNKNOWN, "no operation 5", RequestValidation.abort(cluster.state, 5));
    refused(Kind.UNKNOWN, "no operation 5", RequestValidation.unknownOperation(cluster.state, 5));
  }

  @Test
  void aShardCountOutOfRangeIsInvalid() {
    refused(Kind.INVALID, "1 to 256, not 0", RequestValidation.shards(cluster.state, "default", 0));
    refused(
        Kind.INVALID, "1 to 256, not 257", RequestValidation.shards(cluster.state, "default", 257));
  }

  @Test
  void drainingMoreThanTheReplicationFactorBearsWaitsAndDrainingTheLastIsRefused() {
    cluster.does(new NodeDrained(A)).does(new NodeDrained(B));
    assertEquals(Optional.empty(), RequestValidation.drain(cluster.state, C));
    cluster.does(new NodeDrained(C));
    refused(Kind.CONFLICT, "start another one first", RequestValidation.drain(cluster.state, D));
    assertEquals(Optional.empty(), RequestValidation.drain(cluster.state, A), "again");
  }

  @Test
  void onlyAnEmptyNodeIsRemoved() {
    refused(Kind.CONFLICT, "drain it first", RequestValidation.remove(cluster.state, A));
    cluster.does(new NodeDrained(A));
    refused(Kind.CONFLICT, "still has 2 replicas", RequestValidation.remove(cluster.state, A));
  }

  @Test
  void aMoveNeedsAReplicaHereAndNoneThere() {
    refused(
        Kind.CONFLICT,
        "has a replica on node 1 already",
        RequestValidation.move(cluster.state, 1, A, B));
    refused(Kind.CONFLICT, "no replica on node 3", RequestValidation.move(cluster.state, 1, D, D));
    refused(
        Kind.INVALID,
        "places its replicas by itself",
        RequestValidation.move(cluster.state, 0, A, D));
    cluster.does(new NodeDrained(D));
    refused(Kind.CONFLICT, "takes no replicas", RequestValidation.move(cluster.state, 1, A, D));
  }

  @Test
  void twoOperationsOfOneShardAreRefusedWithTheFirst() {
    cluster.does(new BeginMove(1, 1, A, D, OperationCause.ASKED, "asked", ScriptedCluster.AT));
    refused(Kind.CONFLICT, "operation 1", RequestValidation.move(cluster.state, 1, B, D));
    ScriptedCluster resharding = ScriptedCluster.formed(4, 3, 2);
    resharding.does(
        new WantShards("default", 3, "asked", OperationImpact.NONE, ScriptedCluster.AT));
    refused(Kind.CONFLICT, "operation 1", RequestValidation.move(resharding.state, 1, A, D));
    assertEquals(
        Optional.empty(),
        RequestValidation.shards(resharding.state, "default", 5),
        "another number");
  }

  @Test
  void anOperationIsAbortedUntilItsCommit() {
    cluster.does(new BeginMove(1, 1, A, D, OperationCause.ASKED, "asked", ScriptedCluster.AT));
    cluster.does(new AddLearner(1, 1, D, ScriptedCluster.AT)).reaches(1);
    assertEquals(Optional.empty(), RequestValidation.abort(cluster.state, 1));
    cluster.does(new Promote(1, 2, cluster.placeOn(1, D).replica(), ScriptedCluster.AT));
    refused(Kind.CONFLICT, "past its commit", RequestValidation.abort(cluster.state, 1));
    cluster.does(new Abort(1, "asked", OperationImpact.NONE, ScriptedCluster.AT));
    refused(Kind.CONFLICT, "has ended", RequestValidation.abort(cluster.state, 1));
    assertEquals(Optional.empty(), RequestValidation.unknownOperation(cluster.state, 1));
  }

  @Test
  void aMergeIsAbortedUntilItIsDecided() {
    ScriptedCluster merging = ScriptedCluster.formed(3, 3, 2);
    merging.does(new WantShards("default", 1, "asked", OperationImpact.NONE, ScriptedCluster.AT));
    merging.does(new BeginMerge(1, 1, 1, 2, 1, "fewer", ScriptedCluster.AT));
    assertEquals(Optional.empty(), RequestValidation.abort(merging.state, 2));
    assertEquals(Optional.empty(), RequestValidation.abort(merging.state, 1));
    merging.does(new Absorb(2, 42, ScriptedCluster.AT));
    refused(Kind.CONFLICT, "past its commit", RequestValidation.abort(merging.state, 2));
  }

  private static void refused(Kind kind, String why, Optional<RequestRefusal> refusal) {
    assertEquals(kind, refusal.orElseThrow().kind());
    assertTrue(refusal.get().why().contains(why), refusal.get().why());
  }
}
