package dev.kvorum.kvnode.heap;

import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Counts the objects that can be reached from a root, by their class and by the field of ours that
 * holds them. Unlike a histogram of the JVM, it tells the nodes in one JVM from each other and from
 * their test. It doesn't see what only a static field or a thread holds.
 */
public final class HeapCensus {
  private static final String OURS = "dev.kvorum.";

  private static final ClassValue<List<Field>> REFERENCES =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
              .flatMap(each -> Stream.of(each.getDeclaredFields()))
              .filter(
                  field ->
                      !field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers()))
              .map(HeapCensus::opened)
              .toList();
        }
      };

  private record Held(Object object, String holder) {}

  private final Predicate<Object> isCounted;
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Held> waiting = new ArrayDeque<>();
  private final Amounts amounts = new Amounts();

  private HeapCensus(Predicate<Object> isCounted) {
    this.isCounted = isCounted;
  }

  /**
   * @param isCounted false for the objects at which the walk ends
   */
  public static Amounts of(Object root, Predicate<Object> isCounted) {
    var census = new HeapCensus(isCounted);
    census.reach(root, "the root");
    while (!census.waiting.isEmpty()) {
      census.count(census.waiting.remove());
    }
    return census.amounts;
  }

  private void reach(Object object, String holder) {
    if (object != null && isCounted.test(object) && seen.add(object)) {
      waiting.add(new Held(object, holder));
    }
  }

  private void count(Held held) {
    Object object = held.object();
    String name = nameOf(object.getClass()) + " in " + held.holder();
    amounts.count(name, 1);
    switch (object) {
      case Class<?> _,
          ClassLoader _,
          Module _,
          Thread _,
          ThreadGroup _,
          Reference<?> _ -> {} // they lead to the whole JVM
      case byte[] bytes -> amounts.addBytes(name, bytes.length);
      case Object[] elements -> {
        amounts.count("elements of " + name, Stream.of(elements).filter(Objects::nonNull).count());
        Stream.of(elements).forEach(element -> reach(element, held.holder()));
      }
      case Object array when array.getClass().isArray() ->
          amounts.count("elements of " + name, Array.getLength(array));
      default -> REFERENCES.get(object.getClass()).forEach(field -> follow(held, field));
    }
  }

  private void follow(Held held, Field field) {
    Class<?> owner = field.getDeclaringClass();
    try {
      reach(
          field.get(held.object()),
          owner.getName().startsWith(OURS) ? nameOf(owner) + "." + field.getName() : held.holder());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String nameOf(Class<?> type) {
    return type.getTypeName().substring(type.getTypeName().lastIndexOf('.') + 1);
  }

  /** The JVMs of tests open {@code java.lang}, which can open the other packages of the JDK. */
  private static Field opened(Field field) {
    Class<?> owner = field.getDeclaringClass();
    try {
      Method open = Module.class.getDeclaredMethod("implAddOpens", String.class, Module.class);
      open.setAccessible(true);
      open.invoke(owner.getModule(), owner.getPackageName(), HeapCensus.class.getModule());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    field.setAccessible(true);
    return field;
  }
}
