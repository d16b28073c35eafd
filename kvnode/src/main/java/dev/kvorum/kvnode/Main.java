package dev.kvorum.kvnode;

import dev.kvorum.kvnode.cli.Kv;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.NodeFlags;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.node.BuildVersion;
import dev.kvorum.kvnode.node.CarrierCount;
import dev.kvorum.kvnode.node.SalvagedDisk;
import dev.kvorum.kvnode.process.NodeProcess;
import dev.kvorum.kvnode.process.ShutdownLogs;
import java.util.Map;
import java.util.Optional;

/** The {@code kv} command with the node that {@code kv serve} runs. */
public final class Main {

  private Main() {}

  public static void main(String[] args) {
    // Java reads this property once, for the first logger.
    System.setProperty("java.util.logging.manager", ShutdownLogs.class.getName());
    CarrierCount.set();
    Optional<Map<String, String>> nodeFlags = NodeFlags.ofServe(args);
    if (nodeFlags.isPresent()) {
      System.exit(NodeProcess.run(nodeFlags.get()));
    }
    System.exit(Kv.run(args, CommandEnvironment.ofProcess(), program()));
  }

  /** This build's node. */
  public static NodeProgram program() {
    return new NodeProgram(
        NodeProcess::run, DataDirectory::format, SalvagedDisk::open, Main.class, BuildVersion.TEXT);
  }
}
