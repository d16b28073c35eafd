package dev.kvorum.kvnode.cli;

import dev.kvorum.kvnode.cli.admin.Keyspaces;
import dev.kvorum.kvnode.cli.admin.Leaders;
import dev.kvorum.kvnode.cli.admin.Nodes;
import dev.kvorum.kvnode.cli.admin.Operations;
import dev.kvorum.kvnode.cli.admin.Outage;
import dev.kvorum.kvnode.cli.admin.Shards;
import dev.kvorum.kvnode.cli.admin.Status;
import dev.kvorum.kvnode.cli.admin.Tokens;
import dev.kvorum.kvnode.cli.admin.Top;
import dev.kvorum.kvnode.cli.admin.Upgrade;
import dev.kvorum.kvnode.cli.admin.Users;
import dev.kvorum.kvnode.cli.backup.Backup;
import dev.kvorum.kvnode.cli.backup.KeyspacesCopy;
import dev.kvorum.kvnode.cli.bench.Bench;
import dev.kvorum.kvnode.cli.bulk.Import;
import dev.kvorum.kvnode.cli.console.Console;
import dev.kvorum.kvnode.cli.export.Export;
import dev.kvorum.kvnode.cli.keys.Add;
import dev.kvorum.kvnode.cli.keys.Atomic;
import dev.kvorum.kvnode.cli.keys.Delete;
import dev.kvorum.kvnode.cli.keys.Get;
import dev.kvorum.kvnode.cli.keys.Put;
import dev.kvorum.kvnode.cli.keys.Scan;
import dev.kvorum.kvnode.cli.keys.Watch;
import dev.kvorum.kvnode.cli.local.Local;
import dev.kvorum.kvnode.cli.lock.Lock;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import dev.kvorum.kvnode.cli.standby.Standbys;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The command itself, and the list of its verbs. */
@Command(
    name = "kv",
    description =
        "Kvorum, a replicated key-value store: its client, its node, and a cluster on this"
            + " machine.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv local                     three nodes on this machine, until Ctrl-C",
      "  kv put greeting hello        write a key",
      "  kv get greeting              read it back",
      "  kv add visits                add 1 to a counter",
      "  kv atomic transfer.ndjson    change several keys together",
      "  kv scan --prefix user/       keys in order",
      "  kv watch --prefix user/      changes as they happen",
      "  kv lock backup -- ./run.sh   run a command that nobody else runs at the same time",
      "  kv import users.csv          write the keys and values of a file",
      "  kv backup create --to DIR    back up all keyspaces, and read the backup back",
      "  kv status                    nodes, shards and their leaders, and current activity",
      "  kv console                   the cluster in a browser",
      "  kv shards set 16             change the number of shards",
      "  kv VERB --help               more on a verb",
      "",
      "--endpoints, --admin, --keyspace and --timeout may stand before or after a verb that has them.",
      "",
      "For a closed cluster: https:// in KVORUM_ENDPOINTS and KVORUM_ADMIN, the CA's file in",
      "KVORUM_CA, and a token's file in KVORUM_TOKEN_FILE or the nodes' own certificate in",
      "KVORUM_CERT and KVORUM_KEY. KVORUM_TLS_NAME is checked in place of the URL's host.",
      "Without files, KVORUM_CA_PEM and KVORUM_TOKEN hold the CA and the token themselves.",
      "",
      "Exit codes: 0 done, 1 not found or condition not met, 2 wrong usage,",
      "            3 refused or unreachable, 4 a write's outcome is unknown,",
      "            5 done, but the output could not be written, 6 a lock was lost,",
      "            7 a user or a token was changed, but not all nodes have confirmed it;",
      "            8 a backup, a restore or a standby was refused, and a repeat would be refused too."
    })
public final class Kv extends VerbGroup {

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this text.")
  @SuppressWarnings("UnusedVariable") // picocli needs a field for the option
  private boolean helpAsked;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Print which version this is.")
  private boolean versionAsked;

  private Kv() {}

  /**
   * @return the process's exit code
   */
  public static int run(String[] args, CommandEnvironment commandEnvironment, NodeProgram node) {
    Map<String, Supplier<Object>> verbs = verbs(commandEnvironment, node);
    List<String> words = List.of(args);
    // The other verbs would only cost time, unless their completions are asked for.
    ConnectionOptions.verbOf(words)
        .filter(verb -> verbs.containsKey(verb) && !verb.equals(Completion.VERB))
        .ifPresent(verb -> verbs.keySet().retainAll(Set.of(verb)));
    CommandLine kv = commandLine(commandEnvironment, verbs.values());
    kv.getCommandSpec().version("kv " + node.version());
    int code = kv.execute(ConnectionOptions.movedBehindVerbs(words, kv).toArray(String[]::new));
    commandEnvironment.out().flush();
    return commandEnvironment
        .outFailure()
        .map(why -> outputLost(why, code, commandEnvironment))
        .orElse(code);
  }

  private static int outputLost(String why, int code, CommandEnvironment commandEnvironment) {
    commandEnvironment.err().println("kv: the output is not complete: " + why);
    return code == ExitCode.OK.number() ? ExitCode.OUTPUT_LOST.number() : code;
  }

  /** In the order in which help lists them. */
  private static Map<String, Supplier<Object>> verbs(
      CommandEnvironment commandEnvironment, NodeProgram node) {
    Map<String, Supplier<Object>> verbs = new LinkedHashMap<>();
    verbs.put("get", () -> new Get(commandEnvironment));
    verbs.put("put", () -> new Put(commandEnvironment));
    verbs.put("add", () -> new Add(commandEnvironment));
    verbs.put("delete", () -> new Delete(commandEnvironment));
    verbs.put("atomic", () -> new Atomic(commandEnvironment));
    verbs.put("scan", () -> new Scan(commandEnvironment));
    verbs.put("watch", () -> new Watch(commandEnvironment));
    verbs.put("lock", () -> new Lock(commandEnvironment));
    verbs.put("import", () -> new Import(commandEnvironment));
    verbs.put("export", () -> new Export(commandEnvironment));
    verbs.put("backup", () -> Backup.commandLine(commandEnvironment, node));
    verbs.put("standby", () -> Standbys.commandLine(commandEnvironment));
    verbs.put("status", () -> new Status(commandEnvironment));
    verbs.put("console", () -> new Console(commandEnvironment));
    verbs.put("top", () -> new Top(commandEnvironment));
    verbs.put("nodes", () -> Nodes.commandLine(commandEnvironment));
    verbs.put("shards", () -> Shards.commandLine(commandEnvironment));
    verbs.put("leaders", () -> Leaders.commandLine(commandEnvironment));
    verbs.put(
        "keyspaces",
        () ->
            Keyspaces.commandLine(commandEnvironment)
                .addSubcommand(new KeyspacesCopy(commandEnvironment)));
    verbs.put("users", () -> Users.commandLine(commandEnvironment));
    verbs.put("tokens", () -> Tokens.commandLine(commandEnvironment));
    verbs.put("operations", () -> new Operations(commandEnvironment));
    verbs.put("outage", () -> Outage.commandLine(commandEnvironment));
    verbs.put("upgrade", () -> Upgrade.commandLine(commandEnvironment));
    verbs.put("bench", () -> new Bench(commandEnvironment));
    verbs.put("local", () -> Local.commandLine(commandEnvironment, node));
    verbs.put("serve", () -> new Serve(node.runner()));
    verbs.put(Completion.VERB, () -> new Completion(commandEnvironment));
    return verbs;
  }

  private static CommandLine commandLine(
      CommandEnvironment commandEnvironment, Collection<Supplier<Object>> verbs) {
    CommandLine kv = new CommandLine(new Kv());
    ConnectionOptions.declareIn(kv);
    verbs.forEach(verb -> kv.addSubcommand(verb.get()));
    ErrorPrinter errorPrinter = new ErrorPrinter(commandEnvironment);
    kv.setExpandAtFiles(false); // "@file" is a value's file here, never a file of arguments
    kv.registerConverter(Path.class, text -> path(text, commandEnvironment));
    kv.setCaseInsensitiveEnumValuesAllowed(true);
    kv.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
    kv.setUsageHelpWidth(100);
    kv.setOut(new PrintWriter(commandEnvironment.out(), true, StandardCharsets.UTF_8));
    kv.setErr(new PrintWriter(commandEnvironment.err(), true, StandardCharsets.UTF_8));
    kv.setParameterExceptionHandler(errorPrinter::ofUsage);
    kv.setExecutionExceptionHandler(errorPrinter::ofExecution);
    return kv;
  }

  private static Path path(String text, CommandEnvironment commandEnvironment) {
    try {
      return FileArguments.path(text, commandEnvironment.environment());
    } catch (CommandFailedException wrong) {
      throw new CommandLine.TypeConversionException(wrong.getMessage() + ". " + wrong.advice());
    }
  }
}
