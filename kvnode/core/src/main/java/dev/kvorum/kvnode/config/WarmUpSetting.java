package dev.kvorum.kvnode.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/** Reads the setting {@code warm-up}. */
final class WarmUpSetting {

  private static final String NAME = "warm-up";
  private static final Duration LIMIT_MAX = Duration.ofSeconds(20);
  private static final String SECOND_COMPILER_LEVEL = "4";

  /** A container with a smaller heap has no memory to spare for the threads of three more nodes. */
  private static final long HEAP_BYTES_MIN = 160 << 20;

  private WarmUpSetting() {}

  /** Zero for none. The first compiler alone is done before a warm-up has started. */
  static Duration read(ConfigReader settings) {
    String text = settings.text(NAME);
    if (text.equals("auto")) {
      return hasSecondCompiler() && hasRoom() ? LIMIT_MAX : Duration.ZERO;
    }
    if (SwitchText.isOff(text)) {
      return Duration.ZERO;
    }
    return Quantities.duration(text)
        .filter(limit -> limit.compareTo(LIMIT_MAX) <= 0)
        .orElseThrow(() -> settings.wrong(NAME, "auto, off, or a duration up to 20s, as 10s"));
  }

  private static boolean hasRoom() {
    return Runtime.getRuntime().maxMemory() >= HEAP_BYTES_MIN;
  }

  private static boolean hasSecondCompiler() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .getVMOption("TieredStopAtLevel")
        .getValue()
        .equals(SECOND_COMPILER_LEVEL);
  }
}
