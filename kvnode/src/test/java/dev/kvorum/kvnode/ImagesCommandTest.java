package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What {@code bin/images} asks of Maven, the engines and the distributions. They are stubs that
 * record their calls, and no real one is on the PATH.
 */
class ImagesCommandTest {

  private static final String STUB =
      """
      #!/bin/sh
      call="${0##*/} $*"
      echo "$call" >>"$CALLS"
      case $call in
        "$FAILING"*) echo 'the stub says no' >&2; exit 1 ;;
        *' save --output '*) echo layers >"$3" ;;
        'microk8s images import') cat >>"$CALLS" ;;
        'kind get clusters') printf 'kind\\ndev\\n' ;;
        'id -u') echo 1000 ;;
      esac
      """;

  private static final List<String> IMAGES = List.of("kvnode", "backup", "operator", "chaos");
  private static final String ARCHIVE = "kvnode/target/images.tar";

  @TempDir(factory = LauncherTest.Blanks.class)
  private Path folder;

  private Path checkout;
  private String failing = "nothing";
  private String said = "";
  private List<String> calls = List.of();

  @BeforeEach
  void install() throws IOException {
    folder = folder.toRealPath();
    checkout = folder.resolve("checkout");
    program("checkout/kvnode/bin/images", Files.readString(Path.of("bin/images")));
    program("checkout/.ci/version", "#!/bin/sh\necho 1.2.3\n");
    Files.copy(Path.of("Dockerfile"), checkout.resolve("kvnode/Dockerfile"));
    Files.createDirectories(checkout.resolve("kvnode/target"));
    for (String stub : "mvn docker podman microk8s k3s kind minikube sudo id".split(" ")) {
      program("bin/" + stub, STUB);
    }
    for (String tool : "bash cat dirname grep mv paste rm sed tail".split(" ")) {
      Path real =
          Stream.of("/usr/bin", "/bin")
              .map(bin -> Path.of(bin, tool))
              .filter(Files::exists)
              .findFirst()
              .orElseThrow();
      Files.createSymbolicLink(folder.resolve("bin/" + tool), real);
    }
  }

  @Test
  void itBuildsTheJarsAndThenFourImagesOnThePinnedBase() throws Exception {
    images(0, "build");
    assertTrue(calls.get(1).matches("mvn .* package"), calls::toString);
    List<String> builds = calls("docker build ");
    assertEquals(IMAGES.size(), builds.size());
    for (int i = 0; i < IMAGES.size(); i++) {
      String expected = "/eclipse-temurin:25-jre-noble --tag docker.io/kvorum/%s:1.2.3 ";
      assertTrue(builds.get(i).contains(expected.formatted(IMAGES.get(i))), builds::toString);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "microk8s, layers",
    "kind, kind load image-archive " + ARCHIVE + " --name kind",
    "kind --name dev, kind load image-archive " + ARCHIVE + " --name dev",
    "minikube, minikube image load " + ARCHIVE,
    "--name=dev minikube, minikube image load " + ARCHIVE + " --profile dev"
  })
  void aDistributionGetsOneArchiveOfAllImages(String words, String lastCall) throws Exception {
    images(0, words);
    for (String image : IMAGES) {
      assertTrue(calls("docker save ").getFirst().contains("/" + image + ":1.2.3"), image);
    }
    assertEquals(lastCall, calls.getLast());
  }

  @Test
  void k3sAlsoKeepsTheArchiveWhereItImportsAtEachStart() throws Exception {
    images(0, "k3s");
    assertTrue(calls.contains("sudo bin/k3s ctr images import " + ARCHIVE), calls::toString);
    assertTrue(calls.getLast().endsWith(" /var/lib/rancher/k3s/agent/images/kvorum-1.2.3.tar"));
  }

  @Test
  void podmanIsTakenIfDockerDoesNotAnswer() throws Exception {
    failing = "docker info";
    images(0, "save out.tar");
    assertTrue(calls("podman save ").getFirst().contains(" --multi-image-archive "));
    assertTrue(Files.exists(folder.resolve("out.tar")), "relative to the caller's folder");
  }

  @Test
  void aRegistryGetsTheNamesThatImageRegistryMakes() throws Exception {
    images(0, "push localhost:5000/mirror/");
    assertEquals(
        IMAGES.stream()
            .map("docker push localhost:5000/mirror/kvorum/%s:1.2.3"::formatted)
            .toList(),
        calls("docker push "));
    assertTrue(said.contains("--set imageRegistry=localhost:5000/mirror'"), said);
  }

  @ParameterizedTest
  @CsvSource({"docker, docker buildx imagetools create ", "podman, podman manifest create "})
  void severalPlatformsShareOneTag(String engine, String listing) throws Exception {
    images(0, "push localhost --platform linux/amd64,linux/arm64 --engine " + engine);
    List<String> arm = calls(engine + " build --platform linux/arm64 ");
    assertTrue(arm.get(1).contains("NODE_IMAGE=docker.io/kvorum/kvnode:1.2.3-arm64 "));
    assertEquals(8, calls(engine + " push ").size());
    assertEquals(4, calls(listing).size());
    String parts = " localhost/kvorum/chaos:1.2.3-amd64 localhost/kvorum/chaos:1.2.3-arm64";
    assertTrue(calls(listing).getLast().endsWith(parts), calls::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --no-maven                               | say where the images go
          k8s                                      | is none of microk8s
          push                                     | push needs a registry
          push https://localhost                   | is no registry
          push myteam                              | is no registry
          kind --name                              | --name needs a value
          k3s --name dev                           | is for kind and minikube
          kind --engine lxc                        | is docker or podman
          kind --platform arm                      | --platform is linux/amd64
          kind --platform linux/amd64,linux/arm64  | only a registry takes several
          kind --fast                              | there is no option --fast
          """)
  void wrongArgumentsDoNothing(String words, String message) throws Exception {
    images(2, words);
    assertTrue(said.contains(message), said);
    assertEquals(List.of(), calls);
  }

  @ParameterizedTest
  @CsvSource({
    "microk8s, microk8s status, microk8s start",
    "k3s, sudo, systemctl start k3s",
    "kind --name prod, nothing, It has: kind dev",
    "minikube, minikube status, minikube start",
    "save none/out.tar, nothing, there is no folder",
    "build --engine podman, podman info, says why",
    "build --no-maven, nothing, Leave out --no-maven"
  })
  void whatIsMissingIsNamedBeforeTheBuild(String words, String call, String hint) throws Exception {
    failing = call;
    images(1, words);
    assertTrue(said.contains(hint), said);
    assertEquals(List.of(), calls("mvn "));
  }

  @Test
  void missingProgramsAreNamed() throws Exception {
    for (String stub : List.of("kind", "docker", "podman")) {
      Files.delete(folder.resolve("bin/" + stub));
    }
    images(1, "kind");
    assertTrue(said.contains("kind is not on the PATH"), said);
    images(1, "build");
    assertTrue(said.contains("docker or podman is needed"), said);
  }

  @ParameterizedTest
  @CsvSource({
    "kind, mvn, JAVA_HOME",
    "kind, docker build, --base",
    "kind, docker save, could not save",
    "kind, kind load, did not load",
    "push localhost, docker push, docker login localhost"
  })
  void aStepThatFailsIsTheLastAndShowsWhy(String words, String call, String hint) throws Exception {
    failing = call;
    images(1, words);
    assertTrue(said.contains("the stub says no") && said.contains(hint), said);
    assertTrue(calls.getLast().startsWith(call), calls::toString);
    assertFalse(Files.exists(checkout.resolve(ARCHIVE + ".part")));
  }

  private List<String> calls(String beginning) {
    return calls.stream().filter(call -> call.startsWith(beginning)).toList();
  }

  private void images(int code, String words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(checkout + "/kvnode/bin/images"));
    command.addAll(List.of(words.split(" ")));
    Path log = Files.writeString(folder.resolve("calls"), "");
    var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", folder.resolve("bin").toString());
    builder.environment().put("CALLS", log.toString());
    builder.environment().put("FAILING", failing);
    Process process = builder.start();
    said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(code, process.waitFor(), said);
    calls =
        Files.readString(log)
            .replace(checkout + "/", "")
            .replace(folder + "/", "")
            .lines()
            .toList();
  }

  private void program(String name, String text) throws IOException {
    Path program = folder.resolve(name);
    Files.createDirectories(program.getParent());
    Files.writeString(program, text);
    assertTrue(program.toFile().setExecutable(true));
  }
}
