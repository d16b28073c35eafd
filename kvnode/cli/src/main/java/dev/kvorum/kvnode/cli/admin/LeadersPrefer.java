package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.PreferredZones;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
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
final class LeadersPrefer extends AdminCommand implements Runnable {

  @Parameters(paramLabel = "ZONE", description = "As 'kv nodes list' shows them.")
  private List<String> zones = new ArrayList<>();

  @Option(names = "--none", description = "End the preference.")
  private boolean none;

  @Spec private CommandSpec spec;

  LeadersPrefer(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    if (none != zones.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "give either zones or --none");
    }
    AdminAnswer<PreferredZones> answer =
        target
            .client(commandEnvironment)
            .send(AdminRoutes.SET_LEADER_ZONES.with(new PreferredZones(zones)));
    println(answer.json(), Leaders.preference(answer.value().zones()));
  }
}
