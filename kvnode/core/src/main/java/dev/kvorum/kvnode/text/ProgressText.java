package dev.kvorum.kvnode.text;

import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Says how far a copy is, as in {@code 1.2 GiB done, 2.5 GiB to go, about 3 min left}. */
public final class ProgressText {

  /** Matches such a text, and the rest of its line. */
  public static final Pattern PATTERN = Pattern.compile("[0-9.]+ (.i)?B done.*");

  private ProgressText() {}

  /**
   * @param millisLeft 0 if it is unknown
   */
  public static String of(long doneBytes, long leftBytes, long millisLeft) {
    String done = SizeText.rounded(doneBytes) + " done";
    if (leftBytes == 0) {
      return done;
    }
    return "%s, %s to go%s"
        .formatted(
            done,
            SizeText.rounded(leftBytes),
            millisLeft == 0 ? "" : ", about " + roundedUp(millisLeft) + " left");
  }

  private static String roundedUp(long millis) {
    long seconds = Math.ceilDiv(millis, TimeUnit.SECONDS.toMillis(1));
    long minutes = Math.ceilDiv(seconds, TimeUnit.MINUTES.toSeconds(1));
    if (minutes <= 2) {
      return seconds + " s";
    }
    long hours = Math.ceilDiv(minutes, TimeUnit.HOURS.toMinutes(1));
    return hours <= 3 ? minutes + " min" : hours + " h";
  }
}
