package dev.kvorum.kvnode.gate;

import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.tagexpression.TagExpression;

/**
 * The Java tests that one part runs.
 *
 * @param module the folder of a module, or "." for all modules
 * @param classes the patterns of {@code -Dtest=}. With "*" alone, Maven chooses the classes
 */
record Selection(
    String part, String module, TagExpression tags, List<String> classes, String options) {

  /** Maven's own choice, without the classes that {@code operator/pom.xml} excludes. */
  private static final Pattern CHOSEN_BY_MAVEN =
      Pattern.compile("(?!.*(LiveTest|\\.K3sClusterTest)$).*Test");

  /** Tests of the packaged program run only in {@code mvn verify}, not in {@code mvn package}. */
  private static final List<String> PARTS_THAT_VERIFY = List.of("verify", "examples");

  /** The selection of {@code mvn verify}, and the rows of {@code .ci/parts/java-tests.txt}. */
  static List<Selection> all() throws IOException {
    String pom = Files.readString(Checkout.file("pom.xml"));
    String defaultTags = pom.split("</?test.groups>", 3)[1].replace("&amp;", "&");
    List<Selection> all = new ArrayList<>(List.of(parse("verify  .  " + defaultTags + "  *")));
    Files.readAllLines(Checkout.file(".ci/parts/java-tests.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(Selection::parse)
        .forEach(all::add);
    return all;
  }

  static Selection parse(String row) {
    String[] columns = row.split(" {2,}", 5);
    return new Selection(
        columns[0],
        columns[1],
        TagExpression.parseFrom(columns[2]).tagExpressionOrThrow(IllegalArgumentException::new),
        List.of(columns[3].split(",")),
        columns.length > 4 ? columns[4] : "");
  }

  boolean has(JavaTest test) {
    return (module.equals(".") || (test.module() + "/").startsWith(module + "/"))
        && hasClassOf(test)
        && tags.evaluate(test.tags().stream().map(TestTag::create).toList());
  }

  private boolean hasClassOf(JavaTest test) {
    if (classes.equals(List.of("*"))) {
      return CHOSEN_BY_MAVEN.matcher(test.className()).matches()
          || (test.className().endsWith("IT") && PARTS_THAT_VERIFY.contains(part));
    }
    return classes.stream().anyMatch(each -> matches(each, test))
        && classes.stream()
            .noneMatch(each -> each.startsWith("!") && matches(each.substring(1), test));
  }

  /** A pattern is a class with or without its package, and may end with "#" and a method. */
  static boolean matches(String pattern, JavaTest test) {
    String withMethod = pattern.contains("#") ? pattern : pattern + "#*";
    String regex = "(.*\\.)?" + withMethod.replace(".", "\\.").replace("*", "\\w*");
    return (test.className() + "#" + test.method()).matches(regex);
  }
}
