package dev.kvorum.kvnode.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.openqa.selenium.chromium.ChromiumDriver;

/** How the page in the current tab looks: its width and colours, screenshots, and axe-core. */
record Screen(ChromiumDriver driver) {

  static final int WIDE = 1280;
  static final int NARROW = 360;
  private static final int HEIGHT = 900;
  private static final int HEIGHT_MAX = 4000;
  private static final Path FOLDER = Path.of("target/console");

  private static final String RUN_AXE =
      """
      const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
      const results = await axe.run({ runOnly: tags, preload: false, resultTypes: ["violations"] });
      return results.violations.flatMap((rule) =>
        rule.nodes.map((node) => `${rule.id}: ${node.html.slice(0, 200)} ${node.failureSummary}`));
      """;

  /** Reduces motion too, so that no screenshot or contrast is taken in the middle of a change. */
  void show(int width, String colors) {
    resize(width, HEIGHT);
    var features =
        List.of(
            Map.of("name", "prefers-color-scheme", "value", colors),
            Map.of("name", "prefers-reduced-motion", "value", "reduce"));
    driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", features));
    awaitFrame();
  }

  /**
   * Runs an action in a window that is as tall as the page and its dialog. In a shorter one the
   * sticky bars cover parts of controls, and the fonts would decide whether axe-core objects.
   */
  void whole(Runnable action) {
    String dialog = "(document.querySelector('dialog[open]')?.scrollHeight ?? 0) + 64";
    int height = measure("Math.max(document.documentElement.scrollHeight, " + dialog + ")");
    if (height <= HEIGHT) {
      action.run();
      return;
    }
    int width = measure("innerWidth");
    resize(width, Math.min(height, HEIGHT_MAX));
    awaitFrame();
    action.run();
    resize(width, HEIGHT);
  }

  void save(String name) {
    var png = driver.executeCdpCommand("Page.captureScreenshot", Map.of("optimizeForSpeed", true));
    try {
      Files.createDirectories(FOLDER);
      Files.write(FOLDER.resolve(name + ".png"), Base64.getDecoder().decode("" + png.get("data")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void assertFits() {
    String beyond =
        """
        Math.max(...[document.documentElement, ...document.querySelectorAll("dialog[open]")]
          .map((box) => box.scrollWidth - box.clientWidth))""";
    assertEquals(0, measure(beyond), "pixels by which the page or its dialog scrolls sideways");
  }

  void assertAccessible() {
    if (measure("window.axe ? 1 : 0") == 0) {
      try (InputStream axe = Screen.class.getResourceAsStream("/axe.min.js")) {
        String source = new String(axe.readAllBytes(), UTF_8);
        driver.executeCdpCommand("Runtime.evaluate", Map.of("expression", source));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    assertEquals(List.of(), driver.executeScript(RUN_AXE), "violations that axe-core has found");
  }

  private void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  private void awaitFrame() {
    driver.executeScript("await new Promise((f) => requestAnimationFrame(() => setTimeout(f)))");
  }

  private int measure(String expression) {
    return ((Number) driver.executeScript("return " + expression)).intValue();
  }
}
