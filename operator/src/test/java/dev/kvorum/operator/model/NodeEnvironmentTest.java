package dev.kvorum.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image's {@code kv} program with the environment from the operator. */
class NodeEnvironmentTest {

  private static final Path LAUNCHER = Path.of("../kvnode/src/main/image/kv").toAbsolutePath();

  @TempDir private Path folder;

  @Test
  void nodeStartsInTheSmallestContainerThatIsPromised() throws Exception {
    Said said = start(256, "resources: {limits: {memory: 256Mi}}");
    assertEquals(0, said.code(), said.text());
    assertTrue(said.text().contains("-Xmx54m"), said.text());
  }

  @Test
  void aMemorySettingInTheSpecOverridesTheDerivedValue() throws Exception {
    Said said = start(1024, "config: {block-cache: 300Mi}");
    assertTrue(said.text().contains("cache=300Mi buffers=106Mi"), said.text());
  }

  private record Said(int code, String text) {}

  /**
   * Runs {@code kv serve} as in a container of this size, with a java that prints its arguments.
   */
  private Said start(int mebibytes, String spec) throws Exception {
    KVCluster cluster =
        Serialization.unmarshal(
            """
            metadata: {name: kv}
            spec: {storage: {size: 1Gi}, %s}
            """
                .formatted(spec),
            KVCluster.class);
    Files.writeString(folder.resolve("memory.max"), ((long) mebibytes << 20) + "\n");
    Path java = folder.resolve("java");
    Files.writeString(
        java, "#!/bin/sh\necho \"$@ cache=$KVORUM_BLOCK_CACHE buffers=$KVORUM_WRITE_BUFFERS\"\n");
    assertTrue(java.toFile().setExecutable(true));
    var builder =
        new ProcessBuilder("/bin/sh", LAUNCHER.toString(), "serve").redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("KVORUM_"));
    NodeEnvironment.of(cluster.getSpec())
        .forEach(each -> builder.environment().put(each.getName(), each.getValue()));
    builder.environment().put("KV_CGROUP", folder.toString());
    builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
    Process process = builder.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Said(process.waitFor(), text);
  }
}
