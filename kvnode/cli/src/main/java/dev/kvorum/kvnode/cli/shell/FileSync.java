package dev.kvorum.kvnode.cli.shell;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;

/**
 * Makes the files of commands survive a power cut, where their file system can do that. Some
 * network shares can't, and a command goes on there. An error of the disk still fails it.
 */
public final class FileSync {

  /** EINVAL, ENOTSUP and ENOSYS. Java gives only the text of an error. */
  private static final Set<String> UNSUPPORTED =
      Set.of(
          "Invalid argument",
          "Operation not supported",
          "Not supported",
          "Function not implemented");

  private FileSync() {}

  /** Replaces a small file. After a crash it has its old or its new content. */
  public static void replace(Path file, String text, FileAttribute<?>... mode) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(next);
    try (FileChannel channel =
        FileChannel.open(
            next, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode)) {
      Channels.newOutputStream(channel).write(text.getBytes(StandardCharsets.UTF_8));
      content(channel);
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    name(file);
  }

  /** Creates a folder and its parents, as far as they are missing. */
  public static void createFolders(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      createFolders(Objects.requireNonNull(folder.toAbsolutePath().getParent()));
      refuseBrokenLink(folder);
      Files.createDirectories(folder);
      name(folder);
    }
  }

  /** Fails for a link whose target is missing, as when its disk is not mounted. */
  public static void refuseBrokenLink(Path folder) throws IOException {
    if (Files.isSymbolicLink(folder) && Files.notExists(folder)) {
      throw new IOException(
          "%s is a symbolic link to %s, which doesn't exist"
              .formatted(folder, Files.readSymbolicLink(folder)));
    }
  }

  /** Syncs a file that was written in place, and its name. Pipes and devices need neither. */
  public static void inPlace(Path file, FileChannel written) throws IOException {
    if (Files.isRegularFile(file)) {
      content(written);
      try {
        name(file.toRealPath());
      } catch (NoSuchFileException _) {
        // A descriptor such as /dev/stdout may lead to a file that has no name.
      }
    }
  }

  public static void content(FileChannel file) throws IOException {
    try {
      file.force(true);
    } catch (IOException e) {
      if (!isUnsupported(String.valueOf(e.getMessage()))) {
        throw e;
      }
    }
  }

  /** Makes the creation, the renaming or the deletion of a file or a folder durable. */
  public static void name(Path path) throws IOException {
    try (FileChannel folder =
        FileChannel.open(Objects.requireNonNull(path.toAbsolutePath().getParent()))) {
      content(folder);
    } catch (AccessDeniedException _) {
      // A user who may write to a folder but not read it has no way to sync it.
    }
  }

  /** The text may be in the user's language. A sync of /dev/null shows that of EINVAL. */
  private static boolean isUnsupported(String error) {
    if (UNSUPPORTED.contains(error)) {
      return true;
    }
    try (FileChannel device = FileChannel.open(Path.of("/dev/null"))) {
      device.force(true);
      return false;
    } catch (IOException unsupported) {
      return error.equals(unsupported.getMessage());
    }
  }
}
