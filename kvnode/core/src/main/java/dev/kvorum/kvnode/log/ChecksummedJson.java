package dev.kvorum.kvnode.log;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Adds a checksum to a readable JSON object: its last member is the CRC32C of the text before it.
 * Otherwise a flipped bit in a number could turn it into the id of another node or shard.
 */
public final class ChecksummedJson {

  private static final Pattern SEAL =
      Pattern.compile(",\\n  \"crc32c\" : \"([0-9a-f]{8})\"\\n}\\n\\z");

  private ChecksummedJson() {}

  /** The result of a check. */
  public enum ChecksumStatus {
    WHOLE,
    /** The content doesn't match the checksum. */
    BROKEN,
    /**
     * There is no checksum: the file was written by a version without them, was truncated, or is
     * not from kvnode.
     */
    NONE
  }

  /** Returns the object with its checksum. */
  public static String addChecksum(String json) {
    String object = json.strip();
    String open = object.substring(0, object.length() - 1).stripTrailing();
    return open + ",\n  \"crc32c\" : \"" + crc(open) + "\"\n}\n";
  }

  public static ChecksumStatus check(String text) {
    Matcher seal = SEAL.matcher(text);
    if (!seal.find()) {
      return ChecksumStatus.NONE;
    }
    return seal.group(1).equals(crc(text.substring(0, seal.start())))
        ? ChecksumStatus.WHOLE
        : ChecksumStatus.BROKEN;
  }

  /** Returns the object without its checksum; space at the end may differ. */
  public static String removeChecksum(String text) {
    Matcher seal = SEAL.matcher(text);
    return seal.find() ? text.substring(0, seal.start()) + "\n}\n" : text;
  }

  private static String crc(String text) {
    var crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted(crc.getValue());
  }
}
