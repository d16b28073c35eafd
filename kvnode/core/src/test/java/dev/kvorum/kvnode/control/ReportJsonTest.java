package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.control.NodeReport.MemberReport;
import dev.kvorum.kvnode.control.NodeReport.ReplicaReport;
import dev.kvorum.kvnode.control.NodeReport.ShardReport;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Nodes of different versions read each other's reports while a cluster is upgraded. The files lack
 * all members that have their default.
 */
class ReportJsonTest {

  private static final Path FOLDER = Path.of("src/test/resources/control");

  private static final NodeReport REPORT =
      new NodeReport(
          true,
          List.of(
              new ShardReport(
                  2,
                  3,
                  4,
                  Map.of(5L, new MemberReport(true, 6, 7), 8L, new MemberReport(false, 9, 10)),
                  11,
                  List.of())),
          Map.of(
              12L,
              new ReplicaReport(13, true, 0, List.of()),
              14L,
              new ReplicaReport(15, false, 0, List.of())),
          new Traffic(16, 17, 18, 19, 20),
          List.of(),
          false,
          NodeCapacity.UNKNOWN,
          List.of(),
          List.of());

  private static final ObservedCluster VIEW =
      new ObservedCluster(
          List.of(new BlockedOperation("for a node", List.of(1L, 2L))),
          Map.of(-3L, new NodeSeen(true, 4), 5L, new NodeSeen(false, 6)),
          Map.of(
              7L,
              new ShardSummary(
                  -8,
                  Map.of(
                      9L,
                      new ReplicaSummary(true, 10, false, 0),
                      11L,
                      new ReplicaSummary(false, 12, true, 0)))),
          Map.of(13L, new OperationImpact(14, 15, 16, 17, 18)),
          List.of(),
          List.of(),
          List.of());

  @Test
  void aReportOfANodeIsReadAndWrittenAsReleased() throws Exception {
    check("node-report.json", REPORT);
  }

  @Test
  void theViewOfTheClusterIsReadAndWrittenAsReleased() throws Exception {
    check("cluster-view.json", VIEW);
  }

  private static void check(String name, Object value) throws Exception {
    byte[] released = Files.readAllBytes(FOLDER.resolve(name));
    assertEquals(value, MetaJson.decode(released, value.getClass()));
    var json = new ObjectMapper(); // maps are written in any order
    assertEquals(json.readTree(released), json.readTree(MetaJson.encode(value)));
  }
}
