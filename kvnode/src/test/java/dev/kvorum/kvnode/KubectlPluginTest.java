package dev.kvorum.kvnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.powerloss.Preload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/kubectl-kv}, with scripts in place of kubectl and of kv in the pod. */
@Timeout(120)
class KubectlPluginTest {

  private static final Path PLUGIN = Path.of("bin/kubectl-kv").toAbsolutePath();
  private static final Path STUBS = Path.of("src/test/resources/plugin").toAbsolutePath();
  private static final String BINARY = "a\0\r\nb";

  @TempDir Path stub;
  @TempDir Path home;

  private final Map<String, String> environment = new HashMap<>();

  private record Ended(int code, String out, String err) {}

  @BeforeEach
  void prepare() throws IOException {
    Files.createDirectory(stub.resolve("pod"));
    Files.createDirectory(stub.resolve("tmp"));
    Files.createSymbolicLink(stub.resolve("link"), PLUGIN);
    Files.writeString(stub.resolve("stdin"), BINARY);
  }

  @AfterEach
  void noFileIsLeft() throws IOException {
    Files.delete(stub.resolve("link")); // else JUnit warns of it
    assertEquals(List.of(), names(stub.resolve("pod")));
    assertEquals(List.of(), names(stub.resolve("tmp")));
  }

  @Test
  void ownOptionsGoToKubectlAndAllOtherWordsToKv() throws Exception {
    run("--context", "c", "get", "--key64", "-n", "--json", "-nshop", "", "$(a) *\n", "--", "-n");
    assertEquals(
        List.of("get", "--key64", "-n", "--json", "", "$(a) *\n", "--", "-n"), arguments());
    assertTrue(noted("calls").contains("--context=c --namespace=shop exec -i demo-2 -c kvnode"));
  }

  @Test
  void identityAndConnectionReachEveryCallOfKubectl() throws Exception {
    String given =
        "--as ann --as-group=a --as-group b --insecure-skip-tls-verify --as-uid 7 --user u --token t=";
    given += " -s https://api --request-timeout 5s --match-server-version=false ";
    String passed =
        "--as=ann --as-group=a --as-group=b --insecure-skip-tls-verify --as-uid=7 --user=u --token=t=";
    passed += " --server=https://api --request-timeout=5s --match-server-version=false ";
    for (String verb : List.of("report -o -", "backup list --claim c --cluster demo", "status")) {
      Ended ended = run((given + verb).split(" "));
      assertEquals(0, ended.code(), ended.err());
    }
    assertEquals(List.of("status"), arguments());
    for (String call : noted("calls").lines().toList()) {
      assertTrue(call.startsWith(passed), call);
    }
  }

  @Test
  void noCallOfKubectlReadsAKuberc() throws Exception {
    Files.writeString(home.resolve("rc"), "defaults: []");
    for (String verb : List.of("report -o -", "backup list --claim c --kuberc rc", "get k")) {
      assertEquals(0, run(verb.split(" ")).code());
    }
    assertEquals(List.of("off"), noted("kubercs").lines().distinct().toList());
    assertFalse(noted("calls").contains("--kuberc"));
  }

  @Test
  void aKubercStillForbidsProgramsThatFetchCredentials() throws Exception {
    Path kuberc = Files.createDirectory(home.resolve(".kube")).resolve("kuberc");
    Files.writeString(kuberc, "credentialPluginPolicy: DenyAll");
    assertFails(3, "not allowed", "get", "k");
    assertEquals(1, noted("calls").lines().count());
    Files.writeString(home.resolve("rc"), "credentialPluginPolicy: AllowAll");
    assertEquals(0, run("get", "k", "--kuberc=rc").code());
  }

  @Test
  void valuesAndKeysMayLookLikeOptionsOfKubectl() throws Exception {
    for (String line :
        List.of("scan --prefix --as", "put -- --token -A", "add k -5", "put k -secret")) {
      run(line.split(" "));
      assertEquals(List.of(line.split(" ")), arguments());
    }
    run("put", "k", "--as --as-group");
    assertEquals(List.of("put", "k", "--as --as-group"), arguments());
  }

  @Test
  void noVerbThatRunsInAPodHasAnOptionOfKubectl() throws Exception {
    String parser = Files.readString(PLUGIN.resolveSibling("plugin/arguments.sh"));
    var lists = Pattern.compile("kubectl_(?:options|switches)='([^']+)'").matcher(parser);
    List<String> taken = new ArrayList<>(List.of("--cluster", "--pod"));
    lists.results().forEach(list -> taken.addAll(List.of(list.group(1).strip().split("\\s+"))));
    assertTrue(taken.contains("--as"));
    String reference = Files.readString(Path.of("../docs/reference/kv.md"));
    var usages =
        Pattern.compile("Usage: kv (?!backup|keyspaces copy|standby follow).*(?:\n {8,}.*)*")
            .matcher(reference);
    for (var usage : usages.results().toList()) {
      for (String word : usage.group().split("[^a-z-]+")) {
        assertFalse(taken.contains(word), word + " in " + usage.group());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"keyspaces copy", "standby follow"})
  void aCopyGetsItsNameByInto(String verb) throws Exception {
    assertFails(2, "--into", (verb + " orders --as test").split(" "));
    run((verb + " orders --into test --as ann").split(" "));
    assertEquals(List.of((verb + " orders --as test").split(" ")), arguments());
  }

  @Test
  void habitsFromKubectlGetAdvice() throws Exception {
    assertFails(2, "kubectl get kv -A", "status", "-A");
    for (String verb :
        List.of("status", "scan", "watch", "export", "console", "report", "backup list")) {
      assertFails(2, "--cluster demo", (verb + " demo").split(" "));
    }
    assertFails(2, "KVRestore", "backup", "restore", "latest", "--as", "old", "--cluster", "1a");
    assertFails(2, "KVORUM_TOKEN", "get", "k", "--token", "kvt_0123_x");
    assertFails(2, "needs a value", "get", "k", "--as=");
    assertFalse(Files.exists(stub.resolve("calls")));
  }

  @Test
  void viewerGetsAdviceThatAViewerCanFollow() throws Exception {
    environment.put("FAULT", "forbidden");
    String describe = "kubectl describe kv demo --namespace=shop --as=viewer --token=...\n";
    assertFails(3, describe, "status", "-n", "shop", "--as", "viewer", "--token", "secret");
    assertFalse(noted("err").contains("--pod"));
    assertFails(3, "users.md", "get", "k");
    environment.put("FAULT", "gone");
    assertFails(3, "--pod", "put", "k", "v");
  }

  @Test
  void itKnowsEveryVerbAndSwitchOfKv() throws Exception {
    String reference = Files.readString(Path.of("../docs/reference/kv.md"));
    String main = Files.readString(PLUGIN);
    String parser = Files.readString(PLUGIN.resolveSibling("plugin/arguments.sh"));
    var usages = Pattern.compile("Usage: kv ([a-z]+)(.*(?:\n {8,}.*)*)").matcher(reference);
    for (var usage : usages.results().toList()) {
      String verb = usage.group(1);
      assertTrue(Pattern.compile(" " + verb + "( \\||\\))").matcher(main).find(), verb);
      if (!List.of("local", "serve", "lock", "backup").contains(verb)) {
        Pattern.compile("[\\[( ](--[a-z-]+)[]) ]")
            .matcher(usage.group(2))
            .results()
            .map(found -> found.group(1))
            .forEach(name -> assertTrue(parser.matches("(?s).* " + name + "\\s.*"), name));
      }
    }
  }

  @Test
  void exitCodeAndOutputAreThoseOfKv() throws Exception {
    assertEquals(new Ended(0, BINARY, ""), run("get", "k"));
    environment.put("CODE", "1");
    assertEquals(new Ended(1, BINARY, ""), run("get", "k"));
  }

  @Test
  void failureOfKubectlIsNoMissingKey() throws Exception {
    environment.put("FAULT", "forbidden");
    assertFails(3, "pods/exec", "put", "k", "v");
    environment.put("FAULT", "lost");
    assertFails(3, "connection", "get", "k");
    assertFails(4, "may have been changed", "put", "k", "v");
  }

  @Test
  void kvDoesNotRunUnlessThePluginHasHeardFromThePod() throws Exception {
    environment.put("FAULT", "mute");
    assertFails(3, "kv was not started", "put", "k", "v");
    assertFalse(Files.exists(stub.resolve("arguments")));
  }

  @Test
  void valueComesFromInputOrALocalFile() throws Exception {
    run("put", "@key");
    assertEquals(BINARY, noted("input"));
    Files.writeString(home.resolve("a file"), "content");
    run("put", "--ttl", "1m", "--key64=YQ==", "@a file");
    assertEquals(List.of("put", "--ttl", "1m", "--key64=YQ==", "-"), arguments());
    assertEquals("content", noted("input"));
    run("put", "k", "text");
    assertEquals("", noted("input"));
    run("atomic", "a file");
    assertEquals("content", noted("input"));
  }

  @Test
  void halfAValueNeverReachesKv() throws Exception {
    environment.put("FAULT", "cut");
    assertFails(3, "nothing was written", "put", "k", "-");
    assertFalse(Files.exists(stub.resolve("arguments")));
  }

  @Test
  void importReadsALocalFileAndAddsToLocalRejects() throws Exception {
    Files.writeString(home.resolve("users.csv"), "rows");
    Files.writeString(home.resolve("left"), "old\n");
    environment.put("CODE", "3");
    assertEquals(
        new Ended(3, "1 others are in left\n", ""),
        run("import", "./users.csv", "--rejects", "left"));
    assertEquals("rows", noted("input"));
    assertEquals("old\nbad\n", Files.readString(home.resolve("left")));
  }

  @Test
  void exportReplacesALocalFileOnlyIfForcedAndComplete() throws Exception {
    Path file = home.resolve("all.CSV");
    assertEquals(0, run("export", "-oall.CSV").code());
    assertEquals(List.of("export", "--format=csv"), arguments());
    assertEquals(BINARY, Files.readString(file));

    Files.writeString(file, "old");
    assertFails(2, "--force", "export", "--output=all.CSV");
    environment.put("CODE", "3");
    assertEquals(3, run("export", "-o", "all.CSV", "--force").code());
    assertEquals("old", Files.readString(file));
    assertEquals(List.of("all.CSV"), names(home));
  }

  /** The patterns choose the folder, and the files in it. */
  @ParameterizedTest
  @ValueSource(strings = {"", "/*"})
  void localFilesAreSyncedWhereTheirFileSystemCanDoThat(String paths) throws Exception {
    Files.writeString(home.resolve("users.csv"), "rows");
    environment.put("LD_PRELOAD", Preload.library("nosync").toString());
    environment.put("NO_SYNC_PATHS", home.toRealPath() + paths);
    for (String line : List.of("export --force -o all", "import users.csv --rejects left")) {
      environment.put("NO_SYNC_ERROR", "EIO");
      assertFails(5, "cannot sync", line.split(" "));
      environment.put("NO_SYNC_ERROR", "EINVAL");
      assertEquals(0, run(line.split(" ")).code());
    }
  }

  @Test
  void aDecisionOnAnOutageGetsItsAnswer() throws Exception {
    Files.writeString(stub.resolve("stdin"), "count\n");
    assertEquals(new Ended(0, "", "Sure? "), run("outage", "count"));
    assertEquals("count\n", noted("input"));
  }

  @Test
  void questionGetsItsAnswer() throws Exception {
    Files.writeString(stub.resolve("stdin"), "orders\n");
    assertEquals(new Ended(0, "", "Sure? "), run("keyspaces", "drop", "orders"));
    assertEquals("orders\n", noted("input"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--lost", "--from-survivors"})
  void locksAreDroppedOnlyWhenTheFileIsOnThisMachine(String way) throws Exception {
    String[] words = ("keyspaces recover orders " + way + " --save-to saved --yes").split(" ");
    environment.put("CODE", "3");
    assertEquals(3, run(words).code());
    assertEquals("--step=SAVE", arguments().getLast());
    assertEquals(List.of(), names(home));
    environment.remove("CODE");
    assertEquals(0, run(words).code());
    assertEquals(
        List.of("keyspaces", "recover", "orders", way, "--yes", "--save-to=-", "--step=FINISH"),
        arguments());
    assertEquals(List.of("saved"), names(home));
    assertFails(3, "saved exists", words);
  }

  @Test
  void statusAsksAllNodes() throws Exception {
    assertEquals(
        "https://10.0.0.1:9443,https://10.0.0.2:9443,https://[fd00::3]:9443\n",
        run("status").out());
  }

  @Test
  void whatCannotBeLocalIsRefusedWithAdvice() throws Exception {
    assertFails(2, "kv lock", "lock", "name", "--", "true");
    assertFails(2, "KVCluster", "serve");
    assertFails(2, "KVRestore", "backup", "restore", "latest");
    assertFails(2, "--claim", "backup", "list", "--in", "/backups");
    assertFails(2, "--secret", "backup", "list", "--claim=c", "--key-file=key");
    assertFails(2, "--pod", "get", "k", "--endpoints=http://127.0.0.1:1");
    assertFails(2, "--help", "gte");
    assertFails(2, "needs a value", "get", "k", "-n", "");
    assertFalse(Files.exists(stub.resolve("calls")));
    assertFails(2, "on this machine", "put", "k", "@missing");
  }

  @Test
  void oneOfSeveralClustersMustBeNamed() throws Exception {
    environment.put("CLUSTERS", "demo other");
    assertFails(2, "--cluster demo", "get", "k");
    assertEquals(0, run("get", "k", "--cluster", "demo").code());
    environment.put("CLUSTERS", "");
    assertFails(3, "-n", "get", "k");
  }

  @Test
  void consoleEndsWithAllItsProcesses() throws Exception {
    Process console = command("console").start();
    try (var out = console.inputReader(UTF_8)) {
      String address = out.readLine();
      String port = noted("calls").lines().toList().getLast().replaceAll(".* |:1234", "");
      assertEquals("http://127.0.0.1:" + port + "/console/#secret=s", address);
      List<ProcessHandle> started = console.descendants().toList();
      assertTrue(console.toHandle().destroy());
      assertEquals(143, console.waitFor());
      // A process that has ended has no command, also while nobody has collected its exit code.
      assertEquals(
          List.of(), started.stream().flatMap(each -> each.info().command().stream()).toList());
    } finally {
      console.destroy();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX) // for the options of 'script', which gives the plugin a terminal
  void onATerminalTheConsoleOpensTheForwardedAddressFromAFile() throws Exception {
    Path opened = stub.resolve("opened");
    assertEquals(0, new ProcessBuilder("mkfifo", opened.toString()).start().waitFor());
    Path opener = home.resolve("xdg-open");
    Files.writeString(opener, "#!/bin/sh\n{ echo \"$@\"; cat \"$1\"; } >\"$STUB/opened\"\n");
    assertTrue(opener.toFile().setExecutable(true));
    environment.putAll(Map.of("DISPLAY", ":0", "SHELL", "/bin/sh"));
    String line = "PATH=$HOME:$PATH exec \"$STUB/link\" console";
    var terminal = command().command("script", "-qc", line, "/dev/null");
    Process script = terminal.redirectInput(ProcessBuilder.Redirect.PIPE).start();
    try (var out = script.inputReader(UTF_8)) {
      String address = out.readLine();
      assertTrue(address.endsWith("/console/#secret=s") && !address.contains(":1234/"), address);
      List<String> argumentAndPage = Files.readAllLines(opened);
      assertFalse(argumentAndPage.getFirst().contains("secret"));
      assertTrue(argumentAndPage.getLast().contains("url=" + address + "\""));
      script.children().forEach(ProcessHandle::destroy);
      script.waitFor();
    } finally {
      script.destroy();
    }
  }

  @Test
  void theBrowserGetsTheEnvironmentOfTheHostAndNotThatOfASnap() throws Exception {
    Path hostPrograms = Files.createDirectory(stub.resolve("host"));
    Path opener = hostPrograms.resolve("xdg-open");
    Files.writeString(
        opener, "#!/bin/sh\necho \"${LD_LIBRARY_PATH-none} ${XDG_RUNTIME_DIR%/*}\" >&3\n");
    assertTrue(opener.toFile().setExecutable(true));
    var shell =
        new ProcessBuilder(
            "bash",
            "-c",
            "uname() { :; }; . bin/plugin/console.sh; open_browser address 3>&1 | cat");
    shell
        .environment()
        .putAll(
            Map.of(
                "work", stub.toString(),
                "HOME", stub.toString(),
                "DISPLAY", ":0",
                "SNAP", "/snap/microk8s/1",
                "REAL_PATH", hostPrograms.toString(),
                "REAL_LD_LIBRARY_PATH", "",
                "LD_LIBRARY_PATH", "/snap/microk8s/1/lib",
                "XDG_RUNTIME_DIR", "/var/snap/microk8s/common/run"));
    try (var out = shell.start().inputReader(UTF_8)) {
      assertEquals("none /run/user", out.readLine());
    }
  }

  @Test
  void reportHidesWhatMayBeACredential() throws Exception {
    String report = run("report", "-o", "-").out();
    assertFalse(report.contains("hidden"), report);
    for (String shown : List.of("journal", "name", "host", "image", "setting", "log")) {
      assertTrue(report.contains("shown-" + shown), shown + " in " + report);
    }
    assertFalse(noted("calls").matches("(?si).*(secret|configmap).*"));
  }

  @Test
  void reportHasTheResourcesAndClaimsOfItsClusterOnly() throws Exception {
    run("report", "-o", "-");
    assertEquals(
        List.of(
            "get kvclusters.kvorum.dev demo -o yaml",
            "get kvusers.kvorum.dev app -o yaml",
            "get kvrestores.kvorum.dev monday -o yaml",
            "get kvstandbys.kvorum.dev moving -o yaml",
            "get persistentvolumeclaims -l kvorum.dev/cluster=demo -o yaml",
            "get persistentvolumeclaims old-store store -o yaml"),
        noted("calls").lines().filter(call -> call.matches("get (kv|persistent).* yaml")).toList());
  }

  @Test
  void reportHasTheEventsOfItsClusterOnlyAlsoOfWhatIsGone() throws Exception {
    assertEquals(events("own"), reportedEvents());
    assertTrue(noted("out").contains("another cluster's: 4\n"), noted("out"));
  }

  @Test
  void eventsOfDeletedResourcesBelongToTheOnlyCluster() throws Exception {
    environment.put("WITHOUT", "demo-eu");
    assertEquals(events("own|untraceable"), reportedEvents());
  }

  @Test
  void reportSaysThatMissingEventsProveNothing() throws Exception {
    environment.put("WITHOUT", "Noted");
    assertEquals(List.of(), reportedEvents());
    assertTrue(noted("out").contains("microk8s after 5 minutes"), noted("out"));
    assertTrue(noted("out").contains("no Event of this cluster now"), noted("out"));
  }

  private static List<String> events(String lastWords) throws IOException {
    return Files.readAllLines(STUBS.resolve("events.txt")).stream()
        .filter(line -> line.matches(".* (" + lastWords + ")"))
        .map(line -> line.substring(line.indexOf("Noted")))
        .toList();
  }

  private List<String> reportedEvents() throws Exception {
    return run("report", "-o", "-").out().lines().filter(line -> line.startsWith("Noted")).toList();
  }

  @Test
  void podThatListsBackupsIsDeletedAlsoIfItCannotStart() throws Exception {
    assertEquals(
        new Ended(0, "the list\n", ""), run("backup", "list", "--in=s3://b/it's", "--secret=s3"));
    assertTrue(noted("manifest").contains("[backup, list, --in, 's3://b/it''s']"));
    assertTrue(noted("manifest").contains("{secretRef: {name: 's3'}}"));
    assertFails(3, "no claim none", "backup", "list", "--claim=none");
    Files.delete(stub.resolve("calls"));
    environment.put("POD_STATE", "|Pending|CreateContainerConfigError|secret not found");
    assertFails(3, "secret not found", "backup", "list", "--claim=c", "--secret=none");
    assertTrue(noted("calls").contains("delete pod kvorum-backup-list-"));
  }

  @Test
  void podThatListsBackupsHasTheResourcesOfTheCronJobOrOfTheOptions() throws Exception {
    environment.put("FAULT", "quota");
    assertEquals(new Ended(0, "the list\n", ""), run("backup", "list"));
    assertManifestHas("{requests: {cpu: '250m'}, limits: {cpu: '2', memory: '1Gi'}}");
    run("backup", "list", "--limits", "cpu=1", "--requests=memory=1Gi");
    assertManifestHas(
        "{requests: {cpu: '250m', memory: '1Gi'}, limits: {memory: '1Gi', cpu: '1'}}");

    assertFails(3, "--limits cpu=", "backup", "list", "--claim=c");
    assertEquals(0, run("backup", "list", "--claim=c", "--limits=cpu=0.5").code());
    assertManifestHas("limits: {memory: '512Mi', cpu: '0.5'}");
    assertFails(2, "--limits can't be", "backup", "list", "--claim=c", "--limits=500m");
  }

  @Test
  void optionsMayFollowIncrements() throws Exception {
    assertEquals(0, run("backup", "list", "--increments", "--as", "ann", "--json").code());
    assertManifestHas("--json, --increments]");
  }

  @Test
  void aListPassesItsTimes() throws Exception {
    assertEquals(
        0, run("backup", "list", "--latest", "--until", "b c", "--since=a", "--before=d").code());
    assertManifestHas("--latest, '--since=a', '--until=b c', '--before=d']");
  }

  @Test
  void aPrefixIsRestoredByAKVRestore() throws Exception {
    assertEquals(
        new Ended(0, "the counts\n", ""),
        run("backup restore --overwrite 2026-a --prefix it's/ --into b --dry-run".split(" ")));
    assertManifestHas(
        "{cluster: 'demo', prefix: 'it''s/', keyspace: 'default', into: 'b', overwrite: true, dryRun: true, backup: '2026-a'}");
    assertFails(2, "--into", "backup restore 2026-a --prefix a --as b".split(" "));
    assertFails(2, "--latest", "backup restore latest --prefix a".split(" "));
    assertFails(2, "takes no", "backup restore 2026-a --prefix a --overwrite=false".split(" "));
    environment.put("RESTORE_STATE", "Failed|why");
    assertFails(4, "prefix-x7k2p: why", "backup restore --before t --prefix a".split(" "));
    assertManifestHas("before: 't'");
  }

  @Test
  void podThatCannotBeCreatedGivesOneError() throws Exception {
    environment.put("FAULT", "forbidden");
    assertFails(3, "kubectl describe kv demo\n", "backup", "list");
    assertFalse(noted("err").contains("delete"));
    Files.delete(stub.resolve("calls"));
    environment.put("FAULT", "lost");
    assertFails(3, "can't be created", "backup", "list");
    assertTrue(noted("calls").contains("delete"));
    assertFalse(noted("err").contains("delete"));
  }

  private void assertManifestHas(String part) throws IOException {
    assertTrue(noted("manifest").contains(part), noted("manifest"));
  }

  private void assertFails(int code, String message, String... words) throws Exception {
    Ended ended = run(words);
    assertEquals(code, ended.code(), ended.err());
    assertTrue(ended.err().contains(message), ended.err());
  }

  private Ended run(String... words) throws Exception {
    int code = command(words).redirectOutput(stub.resolve("out").toFile()).start().waitFor();
    return new Ended(code, noted("out"), noted("err"));
  }

  private ProcessBuilder command(String... words) {
    List<String> line = new ArrayList<>(List.of(stub.resolve("link").toString()));
    line.addAll(List.of(words));
    var builder = new ProcessBuilder(line).directory(home.toFile());
    builder.environment().remove("KUBERC");
    builder.environment().putAll(environment);
    builder.environment().put("HOME", home.toString());
    builder.environment().put("PATH", STUBS + ":" + System.getenv("PATH"));
    builder.environment().put("STUB", stub.toString());
    builder.environment().put("TMPDIR", stub.resolve("tmp").toString());
    builder.environment().put("KVORUM_ADMIN", "https://127.0.0.1:9443");
    return builder
        .redirectInput(stub.resolve("stdin").toFile())
        .redirectError(stub.resolve("err").toFile());
  }

  private List<String> arguments() throws IOException {
    return List.of(noted("arguments").split("\0"));
  }

  private String noted(String name) throws IOException {
    return Files.readString(stub.resolve(name));
  }

  private static List<String> names(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
