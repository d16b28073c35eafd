package dev.kvorum.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVRestore;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreJobTest {

  @Test
  void theJobGetsEachPreferredBackup() {
    KVRestore restore =
        Serialization.unmarshal(
            """
            metadata: {name: undo, uid: abcdefabcdef}
            spec: {cluster: kv, backup: a, target: {url: 's3://b'}, salvage: {otherBackups: 'b,c', prefer: [c, a]}}
            """,
            KVRestore.class);
    var job = new RestoreJob(restore, Samples.cluster("replicas: 3"), restore.getSpec().target());
    List<String> arguments =
        job.job().getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs();
    assertEquals(
        List.of("--prefer=c", "--prefer=a"),
        arguments.stream().filter(word -> word.startsWith("--prefer")).toList());
  }
}
