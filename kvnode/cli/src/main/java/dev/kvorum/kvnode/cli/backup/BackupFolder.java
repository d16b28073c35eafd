package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The files of one backup. It encrypts and decrypts them, and checks each against its digest. */
final class BackupFolder {

  static final String MANIFEST = "manifest.json";
  static final String VERIFIED = "verified.json";

  private final BackupTarget target;
  private final Optional<BackupKey> key;
  private final BackupName name;

  BackupFolder(BackupTarget target, Optional<BackupKey> key, BackupName name) {
    this.target = target;
    this.key = key;
    this.name = name;
  }

  /**
   * A manifest as the target has it.
   *
   * @param sha256 of its file
   */
  record StoredManifest(Manifest manifest, String sha256) {}

  /** The result of the last time that all of the backup was read. */
  enum State {
    UNVERIFIED,
    VERIFIED,
    DAMAGED
  }

  BackupName name() {
    return name;
  }

  /** The same full backup, or one of its increments. */
  BackupFolder withId(String id) {
    return new BackupFolder(target, key, name.withId(id));
  }

  Manifest.Part write(String file, byte[] plain) throws IOException {
    byte[] stored = key.map(found -> found.encrypt(name.path(file), plain)).orElse(plain);
    target.put(name.path(file), stored);
    return new Manifest.Part(file, stored.length, sha256(stored));
  }

  byte[] read(Manifest.Part part) throws IOException, DamagedBackupException {
    byte[] stored = get(part.name());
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

  /** Also checks that the manifest is the one that was verified, if it was. */
  StoredManifest readManifest() throws IOException, DamagedBackupException {
    byte[] stored = get(MANIFEST);
    String sha256 = sha256(stored);
    String verified = mark().path("manifestSha256").asText(sha256);
    if (!verified.equals(sha256)) {
      throw damaged(MANIFEST + " is not the one that " + VERIFIED + " names");
    }
    checkKey(BackupKey.fingerprintOf(stored));
    return new StoredManifest(Manifest.decode(decrypt(MANIFEST, stored), name), sha256);
  }

  /** Empty if it is damaged, of a newer format, or needs another key. */
  Optional<Manifest> readableManifest() throws IOException {
    try {
      return Optional.of(readManifest().manifest());
    } catch (DamagedBackupException | CommandFailedException unreadable) {
      return Optional.empty();
    }
  }

  /** Also empty if it isn't verified. */
  Optional<Manifest> verifiedManifest() throws IOException {
    return isVerified() ? readableManifest() : Optional.empty();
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
  void markVerified(StoredManifest manifest, String version) throws IOException {
    writeMark(
        Manifest.JSON
            .createObjectNode()
            .put("at", BackupSummary.time(System.currentTimeMillis()))
            .put("by", version)
            .put("manifestSha256", manifest.sha256()));
  }

  /**
   * The mark keeps the digest of the manifest: otherwise a changed one would pass the next time.
   */
  void markDamaged() throws IOException {
    writeMark(mark().put("damaged", true));
  }

  State state() throws IOException {
    JsonNode mark = mark();
    if (mark.has("damaged")) {
      return State.DAMAGED;
    }
    return mark.has("manifestSha256") ? State.VERIFIED : State.UNVERIFIED;
  }

  boolean isVerified() throws IOException {
    return state() == State.VERIFIED;
  }

  /** For a search that goes on to an earlier point. It warns only of damage. */
  boolean isVerifiedOrWarn(PrintStream err) throws IOException {
    State state = state();
    if (state == State.DAMAGED) {
      err.println("%s is marked as damaged, so an earlier point is taken".formatted(name.id()));
    }
    return state == State.VERIFIED;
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
   * Deletes the manifest first, so that nobody takes the rest for a backup (safety rule B5). Files
   * of others stay.
   */
  void delete() throws IOException {
    target.delete(name.path(MANIFEST));
    for (String path : ownFiles()) {
      target.delete(path);
    }
  }

  /** A file that is a symbolic link. What it points to may belong to another backup, too. */
  Optional<String> linkedFile() throws IOException {
    return ownFiles().stream().filter(target::isLink).findFirst();
  }

  private List<String> ownFiles() throws IOException {
    return target.list(name.path("")).stream()
        .filter(path -> BackupName.ofFile(path).isPresent())
        .toList();
  }

  DamagedBackupException damaged(String what) {
    return new DamagedBackupException(name, what);
  }

  private byte[] get(String file) throws IOException, DamagedBackupException {
    return target.get(name.path(file)).orElseThrow(() -> damaged(file + " is missing"));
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
