package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.util.Optional;

/**
 * A file of {@link ChecksummedJson} with a second copy, so that a node starts although one of them
 * is damaged. The copy is written last, in place: a crash may tear it only while the first is
 * whole.
 */
public record MirroredFile(Disk disk, String name) {

  private static final System.Logger LOG = System.getLogger(MirroredFile.class.getName());

  /** Without a whole copy it returns what the first file has, for the caller to judge. */
  public Optional<String> read() throws IOException {
    Optional<String> first = readIfWhole(name);
    if (first.isPresent()) {
      return first;
    }
    Optional<String> copy = readCopy();
    if (copy.isEmpty()) {
      return new AtomicFile(disk, name).read();
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "%s is damaged or gone, so the node uses %s. Check its disk".formatted(name, copyOf(name)));
    return copy;
  }

  Optional<String> readCopy() throws IOException {
    return readIfWhole(copyOf(name));
  }

  /** Durable when it returns; after a crash the content is the old or the new one. */
  public void replace(String text) throws IOException {
    new AtomicFile(disk, name).replace(text);
    AtomicFile.write(disk, copyOf(name), text);
  }

  private Optional<String> readIfWhole(String path) throws IOException {
    try {
      return new AtomicFile(disk, path)
          .read()
          .filter(text -> ChecksummedJson.check(text) == ChecksummedJson.ChecksumStatus.WHOLE);
    } catch (ReadFailedException e) {
      return Optional.empty();
    }
  }

  static String copyOf(String name) {
    return name.replace(".json", ".copy.json");
  }
}
