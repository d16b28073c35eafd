package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.BufferedResponse;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.QueryBuilder;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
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
      "  kv put order paid --idempotency-key order-7-paid",
      "  kv put ada tea --keyspace carts --w one    also where no majority can be reached",
      "  kv put number -- -5                   what begins with a dash goes after --"
    })
public final class Put implements Callable<Integer> {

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
      description = "How long the key lives, from 1s to 3650d. Default: for ever.")
  private Optional<String> ttl = Optional.empty();

  @Mixin private WriteOptions writeOptions;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  public Put(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    if (ifAbsent && writeOptions.expectsVersion()) {
      throw CommandFailedException.usage("--if-absent and --if-match exclude each other", "");
    }
    int keyWords = base64.isPresent() ? 0 : 1;
    if (arguments.size() > keyWords + 1) {
      throw CommandFailedException.usage(
          "'" + arguments.getLast() + "' is one argument too many",
          "A value with spaces goes in quotes.");
    }
    byte[] key = KeyEncoding.ofOne(arguments.stream().limit(keyWords).findFirst(), base64);
    byte[] value =
        new ValueSource(commandEnvironment).read(arguments.stream().skip(keyWords).findFirst());
    RetryLoop nodes = new RetryLoop(endpointOptions.endpoints(commandEnvironment));
    try {
      return print(nodes.send(request(key, value), RetryPolicies.firstReady()));
    } catch (RequestFailedException failed) {
      throw WriteFailure.ofWrite(failed.failure(), writeOptions);
    }
  }

  private Request request(byte[] key, byte[] value) {
    Request put = writeOptions.on(Request.of("PUT", target(key), value));
    return ifAbsent ? put.with("If-None-Match", "*") : put;
  }

  private String target(byte[] key) {
    List<String> parameters = new ArrayList<>(writeOptions.parameters());
    ttl.ifPresent(time -> parameters.add("ttl=" + URLEncoder.encode(time, StandardCharsets.UTF_8)));
    return QueryBuilder.append(KeyTarget.of(endpointOptions.keyspace(), key), parameters);
  }

  private int print(BufferedResponse bufferedResponse) {
    String outcome = bufferedResponse.status() == 201 ? "created" : "replaced";
    String line =
        output.isJson()
            ? new JsonLine().text("outcome", outcome).text("etag", bufferedResponse.etag()).end()
            : outcome + bufferedResponse.version().map(version -> ", etag " + version).orElse("");
    commandEnvironment.out().println(line);
    return ExitCode.OK.number();
  }
}
