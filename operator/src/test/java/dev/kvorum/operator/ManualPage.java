package dev.kvorum.operator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The code on a page of the manual.
 *
 * @param path relative to the checkout's root
 */
public record ManualPage(String path) {

  public static final Path ROOT = Path.of("..");

  /** The language of code within a sentence. */
  public static final String INLINE = "inline";

  private static final Pattern PART =
      Pattern.compile(
          "(?ms)^ *```(\\w*)[^\\n]*\\n(.*?)^ *```|^## ([^\\n]*)|`((?:[^`\\n]++|\\n(?!\\n| *```))++)`(?!`)");

  /** A block, or code within a sentence. */
  public record Code(String section, String language, String text) {}

  /** The README and all pages in {@code docs}. */
  public static List<ManualPage> all() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(Stream.of(ROOT.resolve("README.md")), files.sorted())
          .map(file -> ROOT.relativize(file).toString())
          .filter(name -> name.endsWith(".md"))
          .map(ManualPage::new)
          .toList();
    }
  }

  /** Reads a file by its path from the checkout's root. */
  public static String read(String path) {
    try {
      return Files.readString(ROOT.resolve(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All code, in the order of the page. */
  public List<Code> code() {
    List<Code> found = new ArrayList<>();
    String section = "";
    for (MatchResult part : PART.matcher(read(path)).results().toList()) {
      if (part.group(3) != null) {
        section = part.group(3);
      } else if (part.group(4) != null) {
        found.add(new Code(section, INLINE, part.group(4).replaceAll("\\s*\n\\s*", " ")));
      } else {
        found.add(new Code(section, part.group(1), part.group(2).stripTrailing().stripIndent()));
      }
    }
    return found;
  }

  /** The blocks of a section in this language. There is at least one. */
  public List<String> blocks(String section, String language) {
    List<String> blocks =
        code().stream()
            .filter(code -> code.section().equals(section) && code.language().equals(language))
            .map(Code::text)
            .toList();
    if (blocks.isEmpty()) {
      throw new AssertionError("%s has no %s block in '%s'".formatted(path, language, section));
    }
    return blocks;
  }
}
