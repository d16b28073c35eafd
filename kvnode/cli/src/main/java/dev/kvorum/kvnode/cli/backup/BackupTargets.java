package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the target that a URL names. */
final class BackupTargets {

  static final String FORM = "A folder, file:///folder, or s3://bucket/prefix.";

  private static final Pattern WITH_SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://(.*)");

  private BackupTargets() {}

  /** Whether the text is meant as a path, and not as a URL. */
  static boolean isPath(String url) {
    return !WITH_SCHEME.matcher(url).matches()
        && !url.isEmpty()
        && !url.matches("(?i)(s3|file):.*");
  }

  static BackupTarget open(String url, Map<String, String> environment) {
    if (isPath(url)) {
      return new FolderTarget(Path.of(url));
    }
    Matcher parts = WITH_SCHEME.matcher(url);
    if (!parts.matches()) {
      throw unknown(url);
    }
    String scheme = parts.group(1).toLowerCase(Locale.ROOT);
    if (scheme.equals("file") && parts.group(2).startsWith("/")) {
      return new FolderTarget(Path.of(parts.group(2)));
    }
    if (!scheme.equals("s3")) {
      throw unknown(url);
    }
    try {
      return provider(scheme).open(parts.group(2), environment);
    } catch (IllegalArgumentException e) {
      throw CommandFailedException.usage(
          String.valueOf(e.getMessage()),
          "docs/reference/environment.md names the variables for S3.");
    }
  }

  private static CommandFailedException unknown(String url) {
    return CommandFailedException.usage("'" + url + "' is no place for backups", FORM);
  }

  /** Its libraries lie in {@code lib/SCHEME} beside the program, so that no node loads them. */
  private static BackupTarget.Provider provider(String scheme) {
    ClassLoader libraries = new URLClassLoader(jars(scheme), BackupTargets.class.getClassLoader());
    Thread.currentThread()
        .setContextClassLoader(libraries); // they look for their own services there
    return ServiceLoader.load(BackupTarget.Provider.class, libraries).stream()
        .map(ServiceLoader.Provider::get)
        .filter(provider -> provider.scheme().equals(scheme))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailedException(
                    ExitCode.FAILED,
                    "this kv has no libraries for " + scheme + "://",
                    "The node's image lacks them: use the image docker.io/kvorum/backup."));
  }

  private static URL[] jars(String scheme) {
    try {
      Path jarInLib =
          Path.of(BackupTargets.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      Path folder = jarInLib.resolveSibling(scheme);
      List<URL> jars = new ArrayList<>();
      if (Files.isDirectory(folder)) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.jar")) {
          for (Path jar : files) {
            jars.add(jar.toUri().toURL());
          }
        }
      }
      return jars.toArray(URL[]::new);
    } catch (IOException | URISyntaxException e) {
      throw new CommandFailedException(
          ExitCode.FAILED, "the libraries for " + scheme + ":// can't be read: " + e, "");
    }
  }
}
