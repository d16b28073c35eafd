package dev.kvorum.kvnode.cli.shell;

import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Gives a new file the rights of the file that it replaces, or whose data it gets. */
public final class FileRights {

  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rw-------");

  private FileRights() {}

  /** Creates a missing file for its owner alone, unless everybody may read the source. */
  public static void protectLike(Path source, Path file) throws IOException {
    if (Files.notExists(file) && !Files.getPosixFilePermissions(source).contains(OTHERS_READ)) {
      createPrivate(NewFile.followLinks(file));
    }
  }

  static void createPrivate(Path file) throws IOException {
    Files.createFile(file, PosixFilePermissions.asFileAttribute(PRIVATE));
  }

  /**
   * Creates the replacement as a copy if the old file may have an access control list. The mode
   * shows what the list grants as rights of the group, so the mode alone would open the file to the
   * group. The JDK has no other way to copy the list.
   */
  static void copyAccessList(Path old, Path replacement) throws IOException {
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(old);
    boolean grantsMore =
        mode.contains(GROUP_READ) && !mode.contains(OTHERS_READ)
            || mode.contains(GROUP_WRITE) && !mode.contains(OTHERS_WRITE);
    if (grantsMore && Files.isReadable(old)) {
      Files.copy(old, replacement, StandardCopyOption.COPY_ATTRIBUTES);
      if (!Files.isWritable(replacement)) {
        Files.setPosixFilePermissions(replacement, PRIVATE);
      }
    }
  }

  /** Copies group, mode and owner. Returns a warning for each that this user may not set. */
  static List<String> copy(Path old, Path replacement) throws IOException {
    PosixFileAttributes wanted = Files.readAttributes(old, PosixFileAttributes.class);
    var view = Files.getFileAttributeView(replacement, PosixFileAttributeView.class);
    PosixFileAttributes present = view.readAttributes();
    Set<PosixFilePermission> mode = new HashSet<>(wanted.permissions());
    List<String> warnings = new ArrayList<>();
    if (!present.group().equals(wanted.group())) {
      try {
        view.setGroup(wanted.group());
      } catch (FileSystemException refused) {
        mode.removeAll(Set.of(GROUP_READ, GROUP_WRITE, GROUP_EXECUTE));
        warnings.add("its group was " + wanted.group() + "; the new group has no rights");
      }
    }
    if (!present.permissions().equals(mode)) { // file systems without modes refuse any change
      view.setPermissions(mode);
    }
    if (!present.owner().equals(wanted.owner())) {
      try {
        view.setOwner(wanted.owner());
      } catch (FileSystemException refused) {
        warnings.add("its owner was " + wanted.owner() + ", and is now " + present.owner());
      }
    }
    return warnings;
  }
}
