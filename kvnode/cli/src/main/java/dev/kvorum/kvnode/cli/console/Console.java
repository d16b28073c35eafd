package dev.kvorum.kvnode.cli.console;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.admin.AdminClient;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv console}. */
@Command(
    name = "console",
    description = {
      "Open the cluster's console in a browser, until Ctrl-C.",
      "kv serves it on 127.0.0.1 and passes its requests on to an admin port, so the browser needs"
          + " no CA and no token. Whoever has the printed address has the rights of kv."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv console",
      "  kv console --no-open --port 9000",
      "  KVORUM_CA=ca.crt KVORUM_TOKEN_FILE=token kv console --admin https://localhost:9443"
    })
public final class Console implements Runnable {

  private static final int PORT_MAX = 65_535;

  private final CommandEnvironment terminal;

  @Mixin private AdminTarget target;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port on 127.0.0.1 for the browser. Default: any free one.")
  private int port;

  @Option(names = "--no-open", description = "Only print the address.")
  private boolean onlyPrints;

  public Console(CommandEnvironment terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (port < 0 || port > PORT_MAX) {
      throw CommandFailedException.usage(
          "--port can't be " + port, "A port is a number from 1 to " + PORT_MAX + ".");
    }
    if (terminal.ownsProcess()) {
      LoopbackProxy.limitConnections();
    }
    try (var nodes = new Upstream(target.endpoints(terminal), target.timeout())) {
      check(nodes);
      serve(nodes);
    }
  }

  /** Fails in the terminal, where the user can mend the command. */
  private void check(Upstream nodes) {
    try {
      Optional<ProblemDetail> refusal =
          nodes.send(AdminRoutes.STATUS.of().http(), Response::problem);
      if (refusal.isPresent() && !refusal.get().is("forbidden")) {
        throw RequestFailures.of(refusal.get());
      }
      refusal.ifPresent(
          forbidden -> terminal.err().println("kv: only keys are shown. " + forbidden.detail()));
    } catch (Endpoints.NoneReachable nobody) {
      throw nobody.ofTls().isPresent()
          ? new CommandFailedException(ExitCode.FAILED, nobody.summary(), "")
          : AdminClient.nobodyAnswers(nobody.summary());
    } catch (IOException lost) {
      throw AdminClient.nobodyAnswers(String.valueOf(lost.getMessage()));
    }
  }

  private void serve(Upstream nodes) {
    try (var proxy = new LoopbackProxy(port, nodes)) {
      terminal.out().println(proxy.address());
      terminal.out().flush();
      terminal.err().println("The console is at this address until Ctrl-C. Keep it to yourself.");
      if (!onlyPrints) {
        new BrowserLauncher(terminal).open(proxy.address());
      }
      new CountDownLatch(1).await();
    } catch (IOException taken) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "port " + port + " on 127.0.0.1 can't be opened: " + taken.getMessage(),
          "Choose another --port, or leave it out.");
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
