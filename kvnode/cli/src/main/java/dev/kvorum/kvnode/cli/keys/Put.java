package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.Version;
import dev.kvorum.client.WriteResult;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv put}: writes a value. */
@Command(
    name = "put",
    description = "Write a key. When it returns 0, a majority has the write on disk.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv put greeting hello",
      "  kv put config @config.yaml            the value is a file's content",
      "  date | kv put now -                   the value is standard input",
      "  kv put greeting hi --if-match 12      only if it is still that version",
      "  kv put lock me --if-absent            only if there is no such key",
      "  kv put session ada --ttl 30m          gone after half an hour",
      "  kv put session bob --ttl keep         a new value that expires as the old one would",
      "  kv put order paid --idempotency-key order-7-paid",
      "  kv put ada tea --keyspace carts --w one    also where no majority can be reached",
      "  kv put greeting hello --explain       where the time went",
      "  kv put number -- -5                   what begins with a dash goes after --"
    })
public final class Put implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      arity = "0..2",
      paramLabel = "KEY [VALUE|-|@FILE]",
      hideParamSyntax = true,
      description = {
        "The key as text, unless --key64 is given; and the value: text, @FILE for a file's content,"
            + " or - for standard input, which is also read where no value is given."
      })
  private List<String> arguments = List.of();

  @Option(
      names = "--key64",
      paramLabel = "BASE64",
      description = "The key in base64, instead of KEY.")
  private Optional<String> base64 = Optional.empty();

  @Option(names = "--if-absent", description = "Only if there is no such key.")
  private boolean ifAbsent;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "How long the key lives, from 1s to 3650d; none: for ever; keep: as long as it would"
              + " have. Default: the TTL of the keyspace, or for ever.")
  private Optional<String> ttl = Optional.empty();

  @Mixin private WriteOptions writeOptions;
  @Mixin private WriteReplicas replicas;
  @Mixin private ExplainOption explain;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Put(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    if (ifAbsent && writeOptions.expectsVersion()) {
      throw CommandFailedException.usage("--if-absent and --if-match exclude each other", "");
    }
    var words = KeyAndOperand.of(arguments, base64, "A value with spaces goes in quotes.");
    Condition condition = ifAbsent ? Condition.absent() : writeOptions.condition();
    var own = new ArrayList<>(replicas.options());
    own.addAll(WriteOptions.ttlOfPut(ttl));
    byte[] value = new ValueSource(commandEnvironment).read(words.operand());
    WriteResult result;
    try (Kvorum client = endpointOptions.client(commandEnvironment)) {
      result =
          client
              .keyspace(endpointOptions.keyspace())
              .putIf(
                  words.key(),
                  value,
                  condition,
                  explain.with(writeOptions.options(own), commandEnvironment));
    } catch (KvorumException failed) {
      throw writeOptions.failure(failed);
    }
    if (result instanceof WriteResult.ConditionFailed failed) {
      throw WriteOptions.failure(failed);
    }
    print((WriteResult.Written) result);
  }

  private void print(WriteResult.Written written) {
    String outcome = written.isCreated() ? "created" : "replaced";
    Version version = written.version();
    String line =
        output.isJson()
            ? new JsonLine().text("outcome", outcome).etag(version).end()
            : outcome + (version.isKnown() ? ", etag " + version : "");
    commandEnvironment.out().println(line);
  }
}
