package dev.kvorum.kvnode.process;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.OutcomeUnknownException;
import dev.kvorum.shedlock.KvorumLockProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * ShedLock's own tests for lock providers, and ours for late and lost answers. The cluster has one
 * node, because an election would prolong the TTLs that ShedLock's tests wait for.
 */
@Tag("process")
@Tag("slow")
@Timeout(300)
class ShedLockProcessTest extends AbstractExtensibleLockProviderIntegrationTest {

  /** A TTL is at least a second, and a key may outlive its TTL by another second. */
  private static final Duration LATE_EXPIRY = ofSeconds(2);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  @AutoClose private static ProcessCluster cluster;
  @AutoClose private static Kvorum kvorum;
  private static Keyspace keys;

  private final String key = "shedlock/" + LOCK_NAME1;

  @BeforeAll
  static void start() throws IOException {
    cluster = ProcessCluster.ready(folder, 1);
    kvorum = client("http://127.0.0.1:" + cluster.clientPort(0), ofMinutes(1));
    keys = kvorum.keyspace("default");
    keys.put("first", "A node's first write is slow.");
  }

  @Test
  void theExampleOfTheManualRunsAReportOnlyOnce() {
    var reports = new AtomicInteger();
    sendAsInTheManual(reports::incrementAndGet);
    sendAsInTheManual(reports::incrementAndGet);
    assertEquals(1, reports.get());
    assertLocked("report");
  }

  private static void sendAsInTheManual(Runnable sendReport) {
    LockProvider locks = new KvorumLockProvider(kvorum.keyspace("default"));
    var report = new LockConfiguration(Instant.now(), "report", ofMinutes(10), ofMinutes(1));
    new DefaultLockingTaskExecutor(locks).executeWithLock(sendReport, report);
  }

  @Test
  void aFormerHolderCanNeitherExtendNorReleaseNorShortenTheLock() {
    SimpleLock extending = take(getLockProvider(), ofMinutes(1), ZERO);
    keys.delete(key);
    SimpleLock releasing = take(getLockProvider(), ofMinutes(1), ZERO);
    keys.delete(key);
    SimpleLock shortening = take(getLockProvider(), ofMinutes(1), ofMinutes(1));
    keys.delete(key);
    take(getLockProvider(), ofHours(1), ZERO);

    assertEquals(Optional.empty(), extending.extend(ofMinutes(1), ZERO));
    releasing.unlock();
    shortening.unlock();
    assertTtlIsAbout(ofHours(1));
  }

  @Test
  void anInterruptedTaskKeepsItsLockForAFractionOfASecondAndThenFreesIt() {
    long start = System.nanoTime();
    SimpleLock lock = take(getLockProvider(), ofMinutes(1), ofMillis(500));
    Thread.currentThread().interrupt();
    lock.unlock();
    assertTrue(Thread.interrupted());
    assertTrue(System.nanoTime() - start >= ofMillis(500).toNanos());
    assertUnlocked(LOCK_NAME1);
  }

  @Test
  void aLockBeyondTheLongestTtlNeverExpires() {
    take(new KvorumLockProvider(keys, "other/"), ofDays(3651), ZERO);
    assertEquals(Optional.empty(), keys.get("other/" + LOCK_NAME1).orElseThrow().ttl());
  }

  @Test
  void aTaskDoesNotRunAfterAnUnknownOutcome() throws IOException {
    var hasRun = new AtomicBoolean();
    Runnable task = () -> hasRun.set(true);
    try (var proxy = proxy(() -> keys.get(key).isPresent());
        Kvorum cutOff = client(proxy.url(), ofSeconds(2))) {
      var executor = new DefaultLockingTaskExecutor(providerOf(cutOff));
      LockException failed =
          assertThrows(
              LockException.class, () -> executor.executeWithLock(task, lockConfig(LOCK_NAME1)));
      assertInstanceOf(OutcomeUnknownException.class, failed.getCause());
    }
    assertFalse(hasRun.get());
    assertLocked(LOCK_NAME1);
  }

  @Test
  void aHolderKeepsItsLockAfterAnExtensionWithAnUnknownOutcome() throws IOException {
    var isCut = new AtomicBoolean(true);
    try (var proxy = proxy(() -> isCut.get() && ttl().compareTo(ofMinutes(1)) > 0);
        Kvorum cutOff = client(proxy.url(), ofSeconds(2))) {
      SimpleLock lock = take(providerOf(cutOff), ofMinutes(1), ZERO);
      assertThrows(LockException.class, () -> lock.extend(ofHours(1), ZERO));
      isCut.set(false);
      SimpleLock extended = lock.extend(ofHours(2), ZERO).orElseThrow();
      assertTtlIsAbout(ofHours(2));
      extended.unlock();
    }
    assertUnlocked(LOCK_NAME1);
  }

  @Test
  void anAnswerThatArrivesAfterAnotherHasTakenTheLockGivesNoLock() throws IOException {
    var isFirst = new AtomicBoolean(true);
    BooleanSupplier overtake =
        () -> {
          synchronized (isFirst) { // The client's repeats must wait too.
            if (keys.get(key).isPresent() && isFirst.getAndSet(false)) {
              ProcessCluster.await(
                  "another takes the lock",
                  () -> getLockProvider().lock(lockConfig(LOCK_NAME1)).isPresent());
            }
          }
          return false;
        };
    try (var proxy = proxy(overtake);
        Kvorum slow = client(proxy.url(), ofMinutes(1))) {
      assertEquals(
          Optional.empty(), providerOf(slow).lock(lockConfig(LOCK_NAME1, ofSeconds(1), ZERO)));
    }
    assertTtlIsAbout(ofMinutes(5));
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return providerOf(kvorum);
  }

  @Override
  protected void assertLocked(String name) {
    assertTrue(keys.get("shedlock/" + name).isPresent());
  }

  @Override
  protected void assertUnlocked(String name) {
    assertEquals(Optional.empty(), keys.get("shedlock/" + name));
  }

  /** ShedLock's test waits for twice this time. */
  @Override
  protected void doTestTimeout(Duration lockAtMostFor) throws InterruptedException {
    super.doTestTimeout(lockAtMostFor.plus(LATE_EXPIRY.dividedBy(2)));
  }

  @Override
  protected void doTestShouldLockAtLeastFor(int marginMillis) throws InterruptedException {
    super.doTestShouldLockAtLeastFor(marginMillis + (int) LATE_EXPIRY.toMillis());
  }

  @Override
  protected void sleepFor(Duration untilExpiry) {
    super.sleepFor(untilExpiry.plus(LATE_EXPIRY));
  }

  private SimpleLock take(LockProvider provider, Duration atMost, Duration atLeast) {
    return provider.lock(lockConfig(LOCK_NAME1, atMost, atLeast)).orElseThrow();
  }

  private void assertTtlIsAbout(Duration expected) {
    Duration ttl = ttl();
    assertTrue(ttl.minus(expected).abs().compareTo(ofMinutes(1)) < 0, ttl::toString);
  }

  private Duration ttl() {
    return keys.get(key).map(entry -> entry.ttl().orElseThrow()).orElse(ZERO);
  }

  private static AnswerDroppingProxy proxy(BooleanSupplier drops) throws IOException {
    return new AnswerDroppingProxy(cluster.clientPort(0), drops);
  }

  private static ExtensibleLockProvider providerOf(Kvorum client) {
    return new KvorumLockProvider(client.keyspace("default"));
  }

  private static Kvorum client(String endpoint, Duration timeout) {
    return Kvorum.builder().endpoints(endpoint).timeout(timeout).build();
  }
}
