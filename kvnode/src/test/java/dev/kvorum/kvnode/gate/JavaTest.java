package dev.kvorum.kvnode.gate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.ToolProvider;

/**
 * A test method of any module. The tests are read from the sources, because the other modules may
 * not be compiled yet.
 *
 * @param className the full name of the top-level class
 */
record JavaTest(String module, String className, String method, Set<String> tags) {

  private static final Set<String> TEST_ANNOTATIONS =
      Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate");

  static List<JavaTest> all() throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var sources =
          files.getJavaFileObjectsFromPaths(
              Checkout.sources().stream()
                  .filter(source -> source.toString().contains("/src/test/java/"))
                  .toList());
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
      var reader = new Reader();
      task.parse().forEach(reader::add);
      return reader.tests();
    }
  }

  @Override
  public String toString() {
    return className + "#" + method + " " + tags;
  }

  /** Finds the tests in parsed files, with the tags and the methods that their classes inherit. */
  private static final class Reader {

    private record Type(String module, String packageName, ClassTree tree) {}

    private final Map<String, Type> typesByName = new HashMap<>();

    void add(CompilationUnitTree unit) {
      Path root = Checkout.file("").toAbsolutePath().normalize();
      String path = root.relativize(Path.of(unit.getSourceFile().toUri()).normalize()).toString();
      String module = path.substring(0, path.indexOf("/src/test/"));
      String packageName = String.valueOf(unit.getPackageName());
      for (Tree declared : unit.getTypeDecls()) {
        if (declared instanceof ClassTree tree) {
          typesByName.put(
              packageName + "." + tree.getSimpleName(), new Type(module, packageName, tree));
        }
      }
    }

    List<JavaTest> tests() {
      List<JavaTest> tests = new ArrayList<>();
      typesByName.forEach(
          (name, type) -> {
            if (!type.tree().getModifiers().getFlags().contains(Modifier.ABSTRACT)) {
              collect(name, type, type.tree(), Set.of(), tests);
            }
          });
      return tests;
    }

    private void collect(
        String name, Type top, ClassTree tree, Set<String> outerTags, List<JavaTest> tests) {
      List<ClassTree> hierarchy = withSuperclasses(top, tree).toList();
      Set<String> classTags = new HashSet<>(outerTags);
      hierarchy.forEach(each -> classTags.addAll(tags(top, each.getModifiers())));
      for (Tree member : hierarchy.stream().flatMap(each -> each.getMembers().stream()).toList()) {
        if (member instanceof ClassTree nested) {
          collect(name, top, nested, classTags, tests);
        } else if (member instanceof MethodTree method && isTest(method)) {
          Set<String> all = new HashSet<>(classTags);
          all.addAll(tags(top, method.getModifiers()));
          tests.add(new JavaTest(top.module(), name, method.getName().toString(), all));
        }
      }
    }

    private Stream<ClassTree> withSuperclasses(Type top, ClassTree tree) {
      return Stream.concat(
          Stream.of(tree),
          inPackageOf(top, tree.getExtendsClause())
              .flatMap(superclass -> withSuperclasses(top, superclass)));
    }

    /** An annotation of ours, such as {@code OnKubernetes}, passes its own tags on. */
    private Set<String> tags(Type top, ModifiersTree modifiers) {
      Set<String> tags = new HashSet<>();
      for (AnnotationTree annotation : modifiers.getAnnotations()) {
        if (annotation.getAnnotationType().toString().equals("Tag")) {
          tags.add(((LiteralTree) annotation.getArguments().getFirst()).getValue().toString());
        }
        inPackageOf(top, annotation.getAnnotationType())
            .forEach(ours -> tags.addAll(tags(top, ours.getModifiers())));
      }
      return tags;
    }

    private Stream<ClassTree> inPackageOf(Type top, Tree name) {
      return Stream.ofNullable(typesByName.get(top.packageName() + "." + name)).map(Type::tree);
    }

    private static boolean isTest(MethodTree method) {
      return method.getModifiers().getAnnotations().stream()
          .anyMatch(each -> TEST_ANNOTATIONS.contains(each.getAnnotationType().toString()));
    }
  }
}
