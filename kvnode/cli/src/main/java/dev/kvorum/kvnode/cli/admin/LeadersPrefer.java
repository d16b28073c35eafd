package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.PreferredZones;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv leaders prefer}: sets the zones that are preferred for leaders. */
@Command(
    name = "prefer",
    description = {
      "Keep leaders in these zones while a replica there is reachable.",
      "",
      "The zones replace those that were preferred before. On Kubernetes set spec.leaderZones"
          + " instead: the operator undoes this command."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv leaders prefer zone-a zone-b",
      "  kv leaders prefer --none              round trips alone decide again"
    })
final class LeadersPrefer implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "ZONE", description = "As 'kv nodes list' shows them.")
  private List<String> zones = new ArrayList<>();

  @Option(names = "--none", description = "End the preference.")
  private boolean none;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;
  @Spec private CommandSpec spec;

  LeadersPrefer(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    if (none != zones.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "give either zones or --none");
    }
    AdminAnswer<PreferredZones> answer =
        target
            .client(commandEnvironment)
            .send(AdminRoutes.SET_LEADER_ZONES.with(new PreferredZones(zones)));
    commandEnvironment
        .out()
        .println(
            output.isJson()
                ? answer.json().toString()
                : Leaders.preference(answer.value().zones()));
    return ExitCode.OK.number();
  }
}
