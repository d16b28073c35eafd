package dev.kvorum.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.ResourceAction;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceDeleteEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes the framework forget a resource that was deleted during its reconciliation. The framework
 * drops the resource's state and timer at the deletion, but creates both again when the
 * reconciliation ends, and then keeps them for ever. So this class repeats the deletion's event.
 * Only the interface for metrics is called late enough for that.
 */
final class DeletedResourceCleanup implements Metrics {

  private final Map<Class<?>, Controller<?>> controllers = new ConcurrentHashMap<>();

  /** A controller that reconciles deletions too doesn't need this. */
  void cover(RegisteredController<?> controller) {
    controllers.put(controller.getConfiguration().getResourceClass(), (Controller<?>) controller);
  }

  @Override
  public void reconciliationFinished(
      HasMetadata resource, @Nullable RetryInfo retry, Map<String, Object> metadata) {
    Controller<?> controller = controllers.get(resource.getClass());
    if (controller != null) {
      forgetIfDeleted(controller, resource);
    }
  }

  private static <P extends HasMetadata> void forgetIfDeleted(
      Controller<P> controller, HasMetadata reconciled) {
    P resource = controller.getConfiguration().getResourceClass().cast(reconciled);
    ResourceID id = ResourceID.fromResource(resource);
    var sources = controller.getEventSourceManager();
    var events = controller.getEventProcessor();
    // The event of a new resource with the same name waits for this lock, so it is not lost.
    synchronized (events) {
      if (events.isRunning() && sources.getControllerEventSource().get(id).isEmpty()) {
        sources.broadcastOnResourceEvent(ResourceAction.DELETED, resource, resource);
        events.handleEvent(new ResourceDeleteEvent(ResourceAction.DELETED, id, resource, false));
      }
    }
  }
}
