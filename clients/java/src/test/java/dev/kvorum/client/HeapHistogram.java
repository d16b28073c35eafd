package dev.kvorum.client;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The live objects of this JVM. The histogram is kept as one text, so that it doesn't add objects
 * to the next one.
 */
public record HeapHistogram(String text) {

  private static final Pattern ROW = Pattern.compile("\\d+: +(\\d+) +\\d+ +(\\S+)");

  /** Collects the garbage first. */
  public static HeapHistogram take() throws JMException, InterruptedException {
    // When the JVM has processed a reference of the second round, the cleaners of the first have
    // run.
    for (int round = 0; round < 2; round++) {
      var processed = new ReferenceQueue<Object>();
      var marker = new WeakReference<>(new Object(), processed);
      try {
        System.gc();
        processed.remove();
      } finally {
        Reference.reachabilityFence(marker);
      }
    }
    return new HeapHistogram(
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()}));
  }

  public long objects() {
    return ROW.matcher(text).results().mapToLong(row -> Long.parseLong(row.group(1))).sum();
  }

  /** The classes that have gained at least so many objects, with their gains. */
  public Map<String, Long> grownSince(HeapHistogram before, long objects) {
    Map<String, Long> gains = new TreeMap<>();
    addTo(gains, 1);
    before.addTo(gains, -1);
    gains.values().removeIf(gain -> gain < objects);
    return gains;
  }

  private void addTo(Map<String, Long> counts, int sign) {
    ROW.matcher(text)
        .results()
        .forEach(row -> counts.merge(row.group(2), sign * Long.parseLong(row.group(1)), Long::sum));
  }
}
