package dev.kvorum.kvnode.process;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The Java examples of a page as one program.
 *
 * @param output what the comments behind {@code System.out.println} say
 */
record PageProgram(String source, List<String> output) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");
  private static final Pattern PRINTED =
      Pattern.compile("(?m)^ *System\\.out\\.println\\(.*; +// (.*)$");

  static PageProgram of(String page) {
    var imports = new StringBuilder();
    var methods = new StringBuilder();
    var calls = new StringBuilder();
    for (var block : BLOCK.matcher(page).results().toList()) {
      String code = block.group(1);
      if (code.startsWith("import ")) {
        imports.append(code);
        continue;
      }
      String name = "example" + block.start();
      boolean hasOwnClient = code.contains("Kvorum kvorum");
      methods.append(
          "static void %s(%s) {\n%s}\n".formatted(name, hasOwnClient ? "" : "Keyspace shop", code));
      if (!code.contains("Kvorum.builder()")) { // it names another cluster, so it is only compiled
        calls.append(name).append(hasOwnClient ? "();" : "(kvorum.keyspace(\"default\"));");
      }
    }
    return new PageProgram(
        """
        %s
        public class Examples {
          public static void main(String[] arguments) {
            try (Kvorum kvorum = Kvorum.fromEnvironment()) { %s }
          }
          %s
        }
        """
            .formatted(imports, calls, methods),
        PRINTED.matcher(page).results().map(printed -> printed.group(1)).toList());
  }
}
