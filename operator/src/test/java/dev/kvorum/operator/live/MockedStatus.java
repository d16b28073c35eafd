package dev.kvorum.operator.live;

import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Takes the statuses of a resource for the mock of the API server, which can't apply them. */
public final class MockedStatus<S> {

  private final AtomicReference<S> written = new AtomicReference<>();

  @SuppressWarnings("unchecked") // the class of the resource has its status
  public MockedStatus(KubernetesMockServer api, CustomResource<?, S> resource) {
    String path =
        "/apis/%s/namespaces/%s/%s/%s/status?fieldManager=kvorum-operator&force=true"
            .formatted(
                resource.getApiVersion(),
                resource.getMetadata().getNamespace(),
                resource.getPlural(),
                resource.getMetadata().getName());
    api.expect()
        .patch()
        .withPath(path)
        .andReply(
            200,
            request -> {
              String patch = request.getUtf8Body();
              written.set((S) Serialization.unmarshal(patch, resource.getClass()).getStatus());
              return patch;
            })
        .always();
  }

  /** The status that was written since the last call. */
  public Optional<S> take() {
    return Optional.ofNullable(written.getAndSet(null));
  }
}
