package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Programs that were written against a release keep working: nothing public in this package or in
 * {@code dev.kvorum.shedlock} goes or changes. The packages below this one are internal.
 */
class PublicApiTest {

  private static final Path RECORDED = Path.of("src/test/resources/public-api.txt");
  private static final String PACKAGE = "dev.kvorum.client.";

  @Test
  void noPublicMemberIsGoneOrChanged() throws Exception {
    assertEquals(List.of(), missing(recorded(), declared()), "users' programs would break");
  }

  @Test
  void eachPublicMemberIsRecorded() throws Exception {
    if (Boolean.getBoolean("record")) {
      Set<String> all = recorded();
      all.addAll(declared());
      Files.write(RECORDED, all);
    }
    assertEquals(List.of(), missing(declared(), recorded()), "-Drecord=true adds them");
  }

  private static List<String> missing(Set<String> wanted, Set<String> from) {
    return wanted.stream().filter(line -> !from.contains(line)).toList();
  }

  private static Set<String> recorded() throws IOException {
    return new TreeSet<>(Files.readAllLines(RECORDED));
  }

  private static Set<String> declared() throws IOException, ClassNotFoundException {
    Set<String> lines = declaredIn(PACKAGE);
    lines.addAll(declaredIn("dev.kvorum.shedlock."));
    return lines;
  }

  private static Set<String> declaredIn(String prefix) throws IOException, ClassNotFoundException {
    Set<String> lines = new TreeSet<>();
    try (Stream<Path> files = Files.list(Path.of("target/classes", prefix.split("\\.")))) {
      for (String file : files.map(path -> path.getFileName().toString()).toList()) {
        if (file.endsWith(".class")) {
          Class<?> type = Class.forName(prefix + file.replace(".class", ""));
          if (isVisible(type)) {
            describe(type)
                .forEach(line -> lines.add((type.getName() + ": " + line).replace(PACKAGE, "")));
          }
        }
      }
    }
    return lines;
  }

  private static boolean isVisible(Class<?> type) {
    return type == null || isVisible(type.getModifiers()) && isVisible(type.getEnclosingClass());
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  /** The type, its supertypes, and its members with those that it inherits from our types. */
  private static Stream<String> describe(Class<?> type) {
    Stream<String> supertypes =
        Stream.concat(
                Stream.of(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
            .filter(Objects::nonNull)
            .map(Type::getTypeName)
            .map(name -> "extends " + name);
    Stream<String> members =
        Stream.<Member[]>of(
                type.getDeclaredConstructors(),
                type.getDeclaredMethods(),
                type.getMethods(),
                type.getDeclaredFields())
            .flatMap(Stream::of)
            .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
            .filter(member -> member.getDeclaringClass().getName().startsWith("dev.kvorum."))
            .map(PublicApiTest::describe);
    // JDK 17 doesn't print whether a type is sealed.
    String declaration = type.toGenericString().replaceAll("(non-)?sealed ", "");
    return Stream.of(Stream.of(declaration), supertypes, members, obligations(type))
        .flatMap(lines -> lines);
  }

  /** Programs implement interfaces, so one line has all abstract methods: a new one changes it. */
  private static Stream<String> obligations(Class<?> type) {
    if (!type.isInterface() || type.isSealed()) {
      return Stream.empty();
    }
    return Stream.of(
        "implemented by "
            + Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .map(Method::getName)
                .sorted()
                .toList());
  }

  private static String describe(Member member) {
    String text;
    if (member instanceof Method method) {
      text = method.toGenericString();
    } else if (member instanceof Constructor<?> constructor) {
      text = constructor.toGenericString();
    } else {
      text = ((Field) member).toGenericString();
    }
    return text.replace(member.getDeclaringClass().getName() + ".", "")
        .replace("synchronized ", "");
  }
}
