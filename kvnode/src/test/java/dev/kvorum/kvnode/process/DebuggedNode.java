package dev.kvorum.kvnode.process;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassType;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.Method;
import com.sun.jdi.ObjectCollectedException;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A debugger's connection to a node, which throws exceptions into the node's threads. So the node
 * needs no code for such a test, and no thread can be left out. It ends with the node's process.
 */
final class DebuggedNode {

  /** The native methods in which a thread waits for work. */
  private static final Pattern WAITING = Pattern.compile("park|accept|wait0?|read0|poll|sleep.*");

  private final VirtualMachine machine;

  DebuggedNode(int port) throws IOException, IllegalConnectorArgumentsException {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    var arguments = connector.defaultArguments();
    arguments.get("hostname").setValue("127.0.0.1");
    arguments.get("port").setValue(Integer.toString(port));
    machine = connector.attach(arguments);
  }

  /** Lets the JVM of this command accept a debugger. Such a JVM takes no start-up cache. */
  static void prepare(ProcessBuilder node, int port) {
    node.command().removeIf(word -> word.startsWith("-XX:AOTCache="));
    node.command()
        .add(
            1,
            "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,includevirtualthreads=y,address=127.0.0.1:"
                + port);
  }

  /** The threads whose names fit, oldest first. */
  List<ThreadReference> threads(Predicate<String> fits) {
    var id = type(Thread.class).fieldByName("tid");
    return machine.allThreads().stream()
        .filter(thread -> hasName(thread, fits))
        .sorted(Comparator.comparingLong(thread -> Long.parseLong(thread.getValue(id).toString())))
        .toList();
  }

  /** The thread throws the exception as soon as it runs Java code again. */
  void fail(ThreadReference thread, String message) throws Exception {
    ObjectReference exception = newException(message);
    if (thread.isVirtual()) {
      suspendAtNextPark(thread);
    } else {
      ProcessCluster.await(thread.name() + " waits for work", () -> suspendIfWaiting(thread));
    }
    thread.stop(exception);
    // The JVM also interrupts the thread, which a real exception doesn't do.
    thread.setValue(type(Thread.class).fieldByName("interrupted"), machine.mirrorOf(false));
    thread.resume();
  }

  /** Only a thread that stands at a breakpoint can run a constructor for the debugger. */
  private ObjectReference newException(String message) throws Exception {
    ThreadReference maker = threads("kvorum-jdk-watch"::equals).getFirst();
    suspendAtNextPark(maker);
    ClassType type = type(RuntimeException.class);
    var text = machine.mirrorOf(message);
    text.disableCollection();
    ObjectReference exception =
        type.newInstance(
            maker,
            type.concreteMethodByName("<init>", "(Ljava/lang/String;)V"),
            List.of(text),
            ClassType.INVOKE_SINGLE_THREADED);
    exception.disableCollection();
    maker.resume();
    return exception;
  }

  private void suspendAtNextPark(ThreadReference thread) throws InterruptedException {
    Method park =
        type(LockSupport.class).concreteMethodByName("parkNanos", "(Ljava/lang/Object;J)V");
    BreakpointRequest request =
        machine.eventRequestManager().createBreakpointRequest(park.location());
    request.addThreadFilter(thread);
    request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
    request.enable();
    while (machine.eventQueue().remove().stream().noneMatch(BreakpointEvent.class::isInstance)) {}
    machine.eventRequestManager().deleteEventRequest(request);
  }

  private static boolean suspendIfWaiting(ThreadReference thread) {
    thread.suspend();
    try {
      Method top = thread.frame(0).location().method();
      if (top.isNative() && WAITING.matcher(top.name()).matches()) {
        return true;
      }
    } catch (IncompatibleThreadStateException e) {
      throw new IllegalStateException(thread.name() + " was not suspended", e);
    }
    thread.resume();
    return false;
  }

  private static boolean hasName(ThreadReference thread, Predicate<String> fits) {
    try {
      return fits.test(thread.name());
    } catch (ObjectCollectedException e) {
      return false; // the thread has ended
    }
  }

  private ClassType type(Class<?> type) {
    return (ClassType) machine.classesByName(type.getName()).getFirst();
  }
}
