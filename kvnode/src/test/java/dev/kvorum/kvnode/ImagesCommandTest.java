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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What {@code bin/images} asks of Maven, the engines and the distributions. They are the stubs in
 * {@code src/test/resources/images}, and no real one is on the PATH.
 */
@Tag("slow")
class ImagesCommandTest {

  private static final Path STUBS = Path.of("src/test/resources/images").toAbsolutePath();
  private static final List<String> IMAGES = List.of("kvnode", "backup", "operator", "chaos");
  private static final String ARCHIVE = "kvnode/target/images.tar";

  @TempDir(factory = LauncherTest.Blanks.class)
  private Path folder;

  private Path checkout;
  private String failing = "nothing";
  private String trouble = "none";
  private String dockerIs = "docker";
  private String said = "";
  private List<String> calls = List.of();

  @BeforeEach
  void install() throws IOException {
    folder = folder.toRealPath();
    checkout = folder.resolve("checkout");
    for (String script :
        "images java.sh image/archive.sh image/containerd.sh image/load.sh image/push.sh"
            .split(" ")) {
      program("checkout/kvnode/bin/" + script, Files.readString(Path.of("bin", script)));
    }
    program("jdk/bin/java", "");
    program("jdk/bin/javac", "");
    program("jdk/release", "JAVA_VERSION=\"25\"\n");
    program(
        "bin/java",
        "#!/bin/sh\nprintf ' java.home = %s\\n java.version = 25\\n' \"$STATE/jdk\" >&2\n");
    program("checkout/.ci/version", "#!/bin/sh\necho 1.2.3\n");
    Files.copy(Path.of("Dockerfile"), checkout.resolve("kvnode/Dockerfile"));
    Files.createDirectories(checkout.resolve("kvnode/target"));
    for (String stub : "mvn docker podman microk8s k3s kind minikube sudo id".split(" ")) {
      program("bin/" + stub, Files.readString(STUBS.resolve("stub")));
    }
    for (String tool :
        "awk bash cat cksum cut dirname env grep mkdir mv paste rm sed sort tail tar tr uniq"
            .split(" ")) {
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
    assertEquals("JAVA_HOME=jdk", calls.get(2), "the JDK behind the shim");
    List<String> builds = calls("docker build ");
    assertEquals(IMAGES.size(), builds.size());
    for (int i = 0; i < IMAGES.size(); i++) {
      String expected = "/eclipse-temurin:25-jre-noble --tag docker.io/kvorum/%s:1.2.3 ";
      assertTrue(builds.get(i).contains(expected.formatted(IMAGES.get(i))), builds::toString);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "microk8s, microk8s images import",
    "kind, kind load image-archive " + ARCHIVE + " --name kind",
    "kind --name dev, kind load image-archive " + ARCHIVE + " --name dev",
    "minikube, minikube image load " + ARCHIVE + " --alsologtostderr",
    "--name=dev minikube, minikube image load " + ARCHIVE + " --alsologtostderr --profile dev"
  })
  void aDistributionGetsOneArchiveOfAllImages(String words, String loading) throws Exception {
    images(0, words);
    for (String image : IMAGES) {
      assertTrue(calls("docker save --output ").getFirst().contains("/" + image + ":1.2.3"), image);
    }
    assertTrue(calls.contains(loading), calls::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "microk8s, containerd",
    "k3s, podman",
    "kind, containerd",
    "minikube, containerd",
    "minikube, podman"
  })
  void theImagesOfEachKindOfDockerAreRecognized(String words, String docker) throws Exception {
    dockerIs = docker;
    images(0, words);
  }

  @ParameterizedTest
  @CsvSource({
    "microk8s, unreachable, Failed to reach 192.0.2.1",
    "microk8s, full disk on other, no space left",
    "microk8s, missing on this, chaos:1.2.3 is not there",
    "microk8s, stale on this, chaos:1.2.3 is another image",
    "k3s, missing on this, chaos:1.2.3 is not there",
    "k3s, stale on this, chaos:1.2.3 is another image",
    "kind, missing on kind-control-plane, chaos:1.2.3 is not there",
    "kind, stale on kind-worker, on the machine kind-worker",
    "minikube, full disk on other, no space left",
    "minikube, missing on all, chaos:1.2.3 is not there",
    "minikube, stale on other, chaos:1.2.3 is another image"
  })
  void aLoadThatExitsWithZeroIsNotDoneWithoutTheImages(String words, String what, String cause)
      throws Exception {
    trouble = what;
    images(1, words);
    assertTrue(said.contains("into " + words + " ... failed") && said.contains(cause), said);
  }

  @ParameterizedTest
  @CsvSource({
    "one image saved, the archive has docker.io/kvorum/backup:1.2.3 as",
    "equal images, under several names",
    "nothing built, could not build kvnode"
  })
  void anArchiveWithoutTheFourImagesIsNotKept(String what, String cause) throws Exception {
    trouble = what;
    images(1, "save out.tar --engine podman");
    assertTrue(said.contains(cause), said);
    assertFalse(Files.exists(folder.resolve("out.tar")));
  }

  @ParameterizedTest
  @CsvSource({"stopped, is not running", "worker, acting as a node"})
  void aMicrok8sThatCannotLoadIsNoticedBeforeTheBuild(String what, String cause) throws Exception {
    trouble = what;
    images(1, "microk8s");
    assertTrue(said.contains(cause), said);
    assertEquals(List.of(), calls("mvn "));
  }

  @Test
  void podmanUnderTheNameDockerGetsPodmansOptions() throws Exception {
    dockerIs = "podman";
    images(0, "save out.tar --platform linux/arm64");
    assertTrue(calls("docker save --output ").getFirst().contains(" --multi-image-archive "));
    List<String> builds = calls("docker build --platform ");
    assertEquals(
        List.of(false, true, false, false),
        builds.stream().map(call -> call.contains(" --pull=never ")).toList(),
        "only backup is built on an image of ours");
    images(0, "push localhost:32000 --platform linux/amd64,linux/arm64");
    assertEquals(4, calls("docker manifest push ").size());
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:32000, true",
    "127.0.0.1:5000/a, true",
    "localhost.example.com, false",
    "127.0.0.1.example.com, false"
  })
  void podmanGoesWithoutTlsOnlyToThisMachine(String registry, boolean without) throws Exception {
    images(0, "push " + registry + " --engine podman");
    assertEquals(without, calls("podman push ").getFirst().endsWith(" --tls-verify=false"));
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
    assertTrue(calls("podman save --output ").getFirst().contains(" --multi-image-archive "));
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
  @CsvSource({"docker, docker buildx imagetools create ", "podman, podman manifest push "})
  void severalPlatformsShareOneTag(String engine, String listing) throws Exception {
    images(0, "push localhost --platform linux/amd64,linux/arm64 --engine " + engine);
    List<String> arm = calls(engine + " build --platform linux/arm64 ");
    assertTrue(arm.get(1).contains("NODE_IMAGE=docker.io/kvorum/kvnode:1.2.3-arm64 "));
    assertEquals(8, calls(engine + " push ").size());
    assertEquals(4, calls(listing).size());
    String listed =
        String.join("\n", calls(engine.equals("docker") ? listing : "podman manifest add "));
    for (String processor : List.of("amd64", "arm64")) {
      assertTrue(listed.contains("localhost/kvorum/chaos:1.2.3-" + processor), listed);
    }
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

  /** Its group may import images, but its ctr runs by sudo. */
  @Test
  void withoutSudoMicrok8sGetsTheImagesUnchecked() throws Exception {
    failing = "microk8s ctr";
    images(0, "microk8s");
    assertEquals(1, calls("microk8s images import").size());
    assertTrue(said.contains("NOT CHECKED") && !said.contains("loading"), said);
  }

  @ParameterizedTest
  @CsvSource({
    "microk8s, microk8s status, microk8s start",
    "kind, docker exec, Start its container",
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
    "kind, docker save --output, could not save",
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
    builder.environment().put("STATE", folder.toString());
    builder.environment().put("STUBS", STUBS.toString());
    builder.environment().put("TROUBLE", trouble);
    builder.environment().put("DOCKER_IS", dockerIs);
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
