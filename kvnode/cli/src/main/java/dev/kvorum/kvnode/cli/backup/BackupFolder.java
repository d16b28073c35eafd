package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The files of one backup. It encrypts and decrypts them, and checks each against its digest. */
record BackupFolder(BackupTarget target, Optional<BackupKey> key, BackupName name) {
  static final String MANIFEST = "manifest.json";
  static final String VERIFIED = "verified.json";

  /** Amazon's Intelligent-Tiering archives no smaller object. */
  private static final long TIERED_BYTES_MIN = 128_000;

  Manifest.Part write(String file, byte[] plain) throws IOException {
    byte[] stored = key.map(found -> found.encrypt(name.path(file), plain)).orElse(plain);
    target.put(name.path(file), stored);
    return new Manifest.Part(file, stored.length, sha256(stored));
  }

  byte[] read(Manifest.Part part) throws IOException, DamagedBackupException {
    byte[] stored =
        target.get(name.path(part.name())).orElseThrow(() -> damaged(part.name() + " is missing"));
    if (stored.length != part.bytes()) {
      throw damaged(
          "%s has %d bytes, and was written with %d"
              .formatted(part.name(), stored.length, part.bytes()));
    }
    if (!sha256(stored).equals(part.sha256())) {
      throw damaged(part.name() + " has another SHA-256 than it was written with");
    }
    return decrypt(part.name(), stored);
  }

  /** Reads the mark first, as it is written last. */
  RestorePoint point() throws IOException {
    ObjectNode mark = Manifest.JSON.createObjectNode();
    try {
      mark = mark();
      return point(mark, target.get(name.path(MANIFEST)));
    } catch (ArchivedException e) {
      return new RestorePoint(this, mark, "", false, Optional.empty(), Optional.of(e));
    }
  }

  private RestorePoint point(ObjectNode mark, Optional<byte[]> file) {
    String sha256 = file.map(BackupFolder::sha256).orElse("");
    Optional<String> needed = file.flatMap(BackupKey::fingerprintOf);
    try {
      byte[] stored = file.orElseThrow(() -> damaged(MANIFEST + " is missing"));
      if (!mark.path("manifestSha256").asText(sha256).equals(sha256)) {
        throw damaged(MANIFEST + " is not the one that " + VERIFIED + " names");
      }
      checkKey(needed);
      var manifest = Optional.of(Manifest.decode(decrypt(MANIFEST, stored), name));
      return new RestorePoint(this, mark, sha256, needed.isPresent(), manifest, Optional.empty());
    } catch (DamagedBackupException | CommandFailedException e) {
      return new RestorePoint(
          this, mark, sha256, needed.isPresent(), Optional.empty(), Optional.of(e));
    }
  }

  /**
   * A lifecycle rule may leave small objects alone, so this tries the largest part. It also tries
   * the largest part of each other keyspace: Intelligent-Tiering archives the objects that nobody
   * has read for months, and a restore may have read only one keyspace.
   */
  boolean hasArchivedParts(Manifest manifest) throws IOException {
    Comparator<Manifest.Part> bySize = Comparator.comparingLong(Manifest.Part::bytes);
    List<Manifest.Part> largest =
        manifest.allContents().stream()
            .flatMap(contents -> contents.parts().stream().max(bySize).stream())
            .sorted(bySize.reversed())
            .toList();
    for (Manifest.Part part : largest) {
      boolean isWorthTrying = part.equals(largest.getFirst()) || part.bytes() >= TIERED_BYTES_MIN;
      if (isWorthTrying && target.isArchived(name.path(part.name()))) {
        return true;
      }
    }
    return false;
  }

  private void checkKey(Optional<String> needed) {
    Optional<String> given = key.map(BackupKey::fingerprint);
    if (needed.equals(given)) {
      return;
    }
    if (needed.isEmpty()) {
      throw BackupFailures.failed(
          "backup %s is not encrypted".formatted(name.id()), "Give no key if you trust it.");
    }
    throw BackupFailures.failed(
        "backup %s is encrypted with key %s".formatted(name.id(), needed.get()),
        given
            .map(other -> "The given key has the fingerprint " + other + ".")
            .orElse("Give it as --key-file or KV_BACKUP_KEY."));
  }

  /** The mark is never encrypted, so that a list needs no key. */
  void markVerified(String manifestSha256, String version) throws IOException {
    writeMark(
        Manifest.JSON
            .createObjectNode()
            .put("at", TimeText.date(System.currentTimeMillis()))
            .put("by", version)
            .put("manifestSha256", manifestSha256));
  }

  /**
   * The mark keeps the digest of the manifest: otherwise a changed one would pass the next time.
   */
  void markDamaged() throws IOException {
    writeMark(mark().put("damaged", true));
  }

  /** Without members if there is none, or it can't be read: a new verification replaces it. */
  private ObjectNode mark() throws IOException {
    byte[] stored = target.get(name.path(VERIFIED)).orElse(new byte[0]);
    try {
      return Manifest.JSON.readTree(stored) instanceof ObjectNode mark
          ? mark
          : Manifest.JSON.createObjectNode();
    } catch (IOException notJson) {
      return Manifest.JSON.createObjectNode();
    }
  }

  private void writeMark(JsonNode mark) throws IOException {
    target.put(name.path(VERIFIED), (mark + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Deletes mark and manifest first, so that nobody takes the rest for a backup (safety rule B5).
   * Only then does it ask for its {@link #ownFiles}, as a listing may fail. Files of others stay.
   */
  void delete(Workers.Task<List<String>, RuntimeException> files) throws IOException {
    List<String> first = List.of(name.path(VERIFIED), name.path(MANIFEST));
    for (String path : first) {
      target.delete(path);
    }
    for (String path : files.get().stream().filter(each -> !first.contains(each)).toList()) {
      target.delete(path);
    }
  }

  List<String> ownFiles() throws IOException {
    return target.list(name.path("")).stream()
        .filter(path -> BackupName.ofFile(path).isPresent())
        .toList();
  }

  DamagedBackupException damaged(String what) {
    return new DamagedBackupException(name, what);
  }

  private byte[] decrypt(String file, byte[] stored) throws DamagedBackupException {
    return key.isEmpty()
        ? stored
        : key.get()
            .decrypt(name.path(file), stored)
            .orElseThrow(() -> damaged(file + " can't be decrypted"));
  }

  private static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(bytes));
  }
}
