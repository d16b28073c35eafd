package dev.kvorum.kvnode.meta.map;

import dev.kvorum.kvnode.log.ChecksummedJson;
import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.MirroredFile;
import dev.kvorum.kvnode.meta.MetaJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/** A file in the data directory with a record of this package, as JSON with a checksum. */
public final class MetaFile<T> {

  private final MirroredFile file;
  private final Class<T> type;
  private final Set<ChecksumStatus> accepted;

  /**
   * @param accepted {@link ChecksumStatus#NONE} too where a version before checksums may have
   *     written it
   */
  public MetaFile(Disk disk, String name, Class<T> type, Set<ChecksumStatus> accepted) {
    file = new MirroredFile(disk, name);
    this.type = type;
    this.accepted = accepted;
  }

  /**
   * @throws IllegalStateException where it is damaged
   */
  public Optional<T> read() throws IOException {
    try {
      return file.read().map(this::decode);
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(
          file.name()
              + " can't be used: "
              + e.getMessage()
              + ". A part of the data directory is damaged. Move it aside and start the node empty",
          e);
    }
  }

  private T decode(String text) {
    if (!accepted.contains(ChecksummedJson.check(text))) {
      throw new IllegalArgumentException("its checksum is not that of its content");
    }
    byte[] json = ChecksummedJson.removeChecksum(text).getBytes(StandardCharsets.UTF_8);
    return MetaJson.decode(json, type);
  }

  /** Durable when it returns. */
  public void write(T content) throws IOException {
    file.replace(
        ChecksummedJson.addChecksum(new String(MetaJson.encode(content), StandardCharsets.UTF_8)));
  }
}
