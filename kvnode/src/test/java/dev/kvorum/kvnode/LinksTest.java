package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links between the pages, and the pages that sources name, lead to a file and a heading. */
class LinksTest {

  private static final Path ROOT = Checkout.file("").toAbsolutePath().normalize();
  private static final Path INDEX = ROOT.resolve("docs/README.md");

  /** What git, builds and {@code kv local} write into a checkout. */
  private static final Set<String> GENERATED = Set.of(".git", "target", "node_modules", "data");

  private static final int SOURCE_BYTES_MAX = 1 << 20;

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`\n]*`");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)[^)]*\\)");
  private static final Pattern PAGE_PATH =
      Pattern.compile("(?<![\\w-])docs/[\\w/-]+\\.md(#[\\w-]+)?");

  private record Link(Path source, Path base, String target) {
    boolean leadsSomewhere() throws IOException {
      String[] parts = target.split("#", 2);
      Path file = parts[0].isEmpty() ? source : base.resolve(parts[0]);
      return parts.length == 1
          ? Files.exists(file)
          : Files.isRegularFile(file) && anchors(file).contains(parts[1]);
    }
  }

  @Test
  void everyRelativeLinkOfAPageLeadsSomewhere() throws IOException {
    List<Link> links = new ArrayList<>();
    for (Path file : files(ROOT)) {
      if (file.toString().endsWith(".md")) {
        links.addAll(links(file));
      }
    }
    assertTrue(links.size() > 200, "only " + links.size() + " links were found");
    assertEquals(List.of(), broken(links));
  }

  @Test
  void everyPageThatASourceNamesIsThere() throws IOException {
    List<Link> links = new ArrayList<>();
    for (Path file : files(ROOT)) {
      PAGE_PATH
          .matcher(read(file))
          .results()
          .forEach(path -> links.add(new Link(file, ROOT, path.group())));
    }
    assertTrue(links.size() > 50, "only " + links.size() + " paths were found");
    assertEquals(List.of(), broken(links));
  }

  @Test
  void theIndexHasEveryPage() throws IOException {
    List<Path> missing = files(INDEX.getParent());
    missing.removeIf(file -> file.equals(INDEX) || !file.toString().endsWith(".md"));
    for (Link link : links(INDEX)) {
      missing.remove(link.base().resolve(link.target()));
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void aMissingFileOrHeadingIsFound(@TempDir Path folder) throws IOException {
    Path page = folder.resolve("page.md");
    Files.writeString(
        page,
        """
        # A node's `log`
        # A node's `log`
        [a](#a-nodes-log) [b](page.md#a-nodes-log-1) [c](https://example.org) `[d](code)`
        [e](gone.md) [f](page.md#comment)
        ```sh
        # comment
        ```
        """);
    assertEquals(List.of(page + ": gone.md", page + ": page.md#comment"), broken(links(page)));
  }

  private static List<String> broken(List<Link> links) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Link link : links) {
      if (!link.leadsSomewhere()) {
        broken.add(link.source() + ": " + link.target());
      }
    }
    return broken;
  }

  private static List<Link> links(Path page) throws IOException {
    return RELATIVE_LINK
        .matcher(CODE_SPAN.matcher(prose(page)).replaceAll(""))
        .results()
        .map(link -> new Link(page, page.getParent(), link.group(1)))
        .toList();
  }

  /** As GitHub derives them: lower case, no punctuation, and a number for a repeated heading. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (var heading : HEADING.matcher(prose(page)).results().toList()) {
      String name =
          heading
              .group(1)
              .toLowerCase(Locale.ROOT)
              .replaceAll("(?U)[^\\w -]", "")
              .replace(' ', '-');
      String anchor = name;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = name + "-" + repeat;
      }
    }
    return anchors;
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(read(page)).replaceAll("");
  }

  /** Unlike {@link Files#readString}, this accepts binary files. */
  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  private static List<Path> files(Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        if (GENERATED.contains(entry.getFileName().toString())) {
          continue;
        }
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          files.addAll(files(entry));
        } else if (Files.isRegularFile(entry) && Files.size(entry) <= SOURCE_BYTES_MAX) {
          files.add(entry);
        }
      }
    }
    return files;
  }
}
