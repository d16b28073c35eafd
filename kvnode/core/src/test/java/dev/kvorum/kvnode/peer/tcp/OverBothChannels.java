package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TestCa;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of a subclass twice: all their peers are without TLS, and then with it. */
@ParameterizedClass(name = "TLS: {0}")
@ValueSource(booleans = {false, true})
abstract class OverBothChannels {

  private static final InheritableThreadLocal<LiveTls> TLS = new InheritableThreadLocal<>();
  private static final TestCa CA = new TestCa("peers");

  @Parameter boolean hasTls;

  /** Of the running test; empty in all other classes. */
  static Optional<LiveTls> tls() {
    return Optional.ofNullable(TLS.get());
  }

  @BeforeEach
  void chooseChannel(@TempDir Path directory) {
    if (hasTls) {
      TLS.set(CA.live(TlsSettings.Mode.REQUIRED, directory, CA.issue()));
    }
  }

  @AfterEach
  void forgetChannel() {
    TLS.remove();
  }
}
