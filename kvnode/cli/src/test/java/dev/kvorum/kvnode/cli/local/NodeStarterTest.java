package dev.kvorum.kvnode.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.text.ShellWord;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The commands that start nodes, and those that {@code kv} suggests to users. */
class NodeStarterTest {

  private static CommandEnvironment terminal(Map<String, String> environment) {
    return new CommandEnvironment(
        InputStream.nullInputStream(), System.out, System.err, environment);
  }

  @Test
  void optionsForEveryJavaReachTheNodesInTheirOrder() throws Exception {
    var cluster =
        new LocalCluster(
            new ClusterFolder(Path.of("data")),
            new BootstrapRecord(
                BootstrapRecord.FORMAT,
                new UUID(1, 2),
                List.of(new BootstrapRecord.Member(0, 1, "127.0.0.1:7081")),
                1,
                1,
                EngineKind.MEMORY),
            new LocalSettingsFile(
                LocalSettingsFile.FORMAT, Ports.DEFAULT, "always", "256m", false));
    CommandEnvironment commandEnvironment =
        terminal(
            Map.of(
                "KV_JAVA_OPTIONS_FIRST", "-Da=b c\n-Dd=e",
                "KV_JAVA_OPTIONS_LAST", "-Xmx1g",
                "KVORUM_JAVA_OPTS", "-Xmx2g"));
    List<String> command =
        new NodeStarter(cluster, FakeNodeProgram.class, commandEnvironment).command(1);
    assertTrue(command.contains("--warm-up=off"), command.toString());
    int own = command.indexOf("-Xmx256m");
    assertTrue(command.indexOf("-Da=b c") > 0 && command.indexOf("-Da=b c") < own);
    assertTrue(command.indexOf("-Dd=e") < own);
    assertTrue(command.indexOf("-Xmx1g") > command.indexOf("-Xmx2g"), command.toString());
  }

  @Test
  void printedCommandsAreQuotedForTheShell() throws Exception {
    CommandEnvironment commandEnvironment = terminal(Map.of("KV_COMMAND", "/a place/it's/kv"));
    String shown =
        PasteableCommands.local(
                commandEnvironment, "start 2", new ClusterFolder(Path.of("my $data", "*")))
            + " "
            + ShellWord.quoted("");
    Process shell =
        new ProcessBuilder("/bin/sh", "-c", "for word in " + shown + "; do echo \"$word\"; done")
            .start();
    String words = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals("/a place/it's/kv\nlocal\nstart\n2\n--data\nmy $data/*\n\n", words);
    assertEquals(
        "kv local stop",
        PasteableCommands.local(terminal(Map.of()), "stop", new ClusterFolder(Path.of("./data"))));
  }
}
