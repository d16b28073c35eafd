package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.OperationList;
import dev.kvorum.operator.api.KVClusterStatus.ReceiptView;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observation;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads how the last reshard affected clients. */
final class LastOperation {

  private static final Logger LOG = System.getLogger(LastOperation.class.getName());

  private final NodeAdminClient admin;

  LastOperation(NodeAdminClient admin) {
    this.admin = admin;
  }

  /** Empty if it isn't known now. */
  Optional<ReceiptView> last(Observation observation) {
    if (observation.contact().isEmpty()) {
      return Optional.empty();
    }
    try {
      OperationList all =
          admin.send(observation.contact().get(), AdminRoutes.OPERATIONS.of()).value();
      return Stream.concat(all.running().stream(), all.ended().stream())
          .filter(OperationInfo::isReshard)
          .flatMap(
              operation -> operation.receipt().map(receipt -> view(operation, receipt)).stream())
          .findFirst();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "no receipt: {0}", e.toString());
      return Optional.empty();
    }
  }

  private static ReceiptView view(OperationInfo operation, OperationInfo.Receipt receipt) {
    return new ReceiptView(
        "%s %s to %s, %s"
            .formatted(
                operation.kind(),
                operation.keyspace().orElse(""),
                operation.shards().orElse(0),
                operation.state()),
        receipt.requests(),
        receipt.failed(),
        receipt.longestPauseMillis(),
        receipt.bytesMoved());
  }
}
