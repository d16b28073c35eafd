package dev.kvorum.operator;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.health.InformerHealthIndicator;
import io.javaoperatorsdk.operator.health.InformerWrappingEventSourceHealthIndicator;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Starts an operator, and tries again while the API server is absent or busy. */
public final class OperatorStart {
  private static final Logger LOG = System.getLogger(OperatorStart.class.getName());
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final int TOO_MANY_REQUESTS = 429;

  private final Supplier<Operator> operators;
  private volatile Optional<Operator> started = Optional.empty();

  /**
   * @param operators makes a new one for each try
   */
  public OperatorStart(Supplier<Operator> operators) {
    this.operators = operators;
  }

  /** Returns the operator once it runs. */
  public Operator run() throws InterruptedException {
    while (true) {
      Optional<Operator> made = Optional.empty();
      try {
        made = Optional.of(operators.get());
        made.get().start();
        started = made;
        return made.get();
      } catch (RuntimeException e) {
        made.ifPresent(Operator::stop);
        String why = transientCause(e).orElseThrow(() -> e).getMessage();
        LOG.log(Level.WARNING, "waiting for the API server: {0}", why);
        Thread.sleep(PAUSE);
      }
    }
  }

  /** False once a watch has ended for good. One that is refused or broken still tries again. */
  @SuppressWarnings("rawtypes") // of the framework
  public boolean isLive() {
    return started.stream()
        .map(each -> each.getRuntimeInfo().unhealthyInformerWrappingEventSourceHealthIndicator())
        .flatMap(controllers -> controllers.values().stream())
        .flatMap(sources -> sources.values().stream())
        .allMatch(OperatorStart::isRunning);
  }

  /**
   * Whether it has read the clusters of some namespace. Without their CRD or its role it hasn't.
   */
  @SuppressWarnings("rawtypes") // of the framework
  public boolean isReady() {
    return started.isPresent()
        && started.flatMap(each -> each.getRegisteredController("kvcluster")).stream()
            .flatMap(
                controller ->
                    controller
                        .getControllerHealthInfo()
                        .informerEventSourceHealthIndicators()
                        .values()
                        .stream())
            .allMatch(OperatorStart::hasSynced);
  }

  private static boolean hasSynced(InformerWrappingEventSourceHealthIndicator<?> source) {
    return source.informerHealthIndicators().values().stream()
        .anyMatch(InformerHealthIndicator::hasSynced);
  }

  private static boolean isRunning(InformerWrappingEventSourceHealthIndicator<?> source) {
    return source.informerHealthIndicators().values().stream()
        .allMatch(InformerHealthIndicator::isRunning);
  }

  /** Without an answer the code is not positive. */
  private static Optional<KubernetesClientException> transientCause(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(KubernetesClientException.class::isInstance)
        .map(KubernetesClientException.class::cast)
        .findFirst()
        .filter(e -> e.getCode() <= 0 || e.getCode() == TOO_MANY_REQUESTS || e.getCode() >= 500);
  }
}
