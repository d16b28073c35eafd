package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Private CAs, proxies, identities and the habits of other stores, against mocks on loopback. */
@Timeout(300)
@Tag("slow")
class S3EnvironmentTest {

  private static final TestCa CA = new TestCa("company");
  private static final String EMPTY = "has no backup";
  private static final String NO_RETRY = "Attempt Count: 1)";

  @TempDir private Path folder;
  @AutoClose private MockS3Server store;
  private final Map<String, String> environment =
      new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret"));

  @Test
  void missingCredentialsAreNamed() throws Exception {
    environment.clear();
    assertContains(list(2), "needs AWS_ACCESS_KEY_ID");
  }

  @Test
  void aPrivateCaIsTrustedOnlyFromTheBundle() throws Exception {
    start("https");
    assertContains(list(0), EMPTY);
    setFile("AWS_CA_BUNDLE", new TestCa("other").pem());
    assertContains(list(3), "unknown CA; add it to AWS_CA_BUNDLE", NO_RETRY);
    environment.put("AWS_CA_BUNDLE", folder.resolve("missing").toString());
    assertContains(list(3), "AWS_CA_BUNDLE can't be used", "does not exist");
    environment.remove("AWS_CA_BUNDLE");
    assertContains(list(3), "set AWS_CA_BUNDLE");
  }

  @Test
  void anExpiredCertificateFailsAtOnce() throws Exception {
    use(MockS3Server.secure(CA.issueUntil(Instant.now().minusSeconds(60))));
    assertContains(list(3), "is refused", "validity", NO_RETRY);
  }

  @Test
  void aBundleThatIsNotNeededMayBeMissing() throws Exception {
    start("http");
    environment.put("AWS_CA_BUNDLE", folder.resolve("missing").toString());
    assertContains(list(0), EMPTY);
  }

  @Test
  void anUploadHasTheChecksumThatObjectLockNeeds() throws Exception {
    start("http");
    try (BackupTarget target = open()) {
      target.put("part", "abc".getBytes());
    }
    assertEquals("kAFQmDzST7DWlj99KOF/cg==", store.header("Content-MD5"));
  }

  @Test
  void deletingAMissingObjectSucceedsAndOtherRefusalsFail() throws Exception {
    start("http");
    try (BackupTarget target = open()) {
      store.answer(404, "<Error><Code>NoSuchKey</Code></Error>");
      target.delete("part");
      store.answer(404, "<Error><Code>NoSuchBucket</Code></Error>");
      assertThrows(IOException.class, () -> target.delete("part"));
      assertThrows(IOException.class, () -> target.get("part"));
      store.answer(403, "<Error><Code>AccessDenied</Code></Error>");
      assertThrows(IOException.class, () -> target.delete("part"));
    }
  }

  @Test
  void aLoginPageIsNoEmptyBucket() throws Exception {
    start("http");
    store.answer(200, "<html><body>Sign in</body></html>");
    assertContains(list(3), "no listing of a bucket");
  }

  @Test
  void theBucketCanBePartOfTheHostName() throws Exception {
    start("http");
    environment.put("AWS_ENDPOINT_URL", "http://localhost:" + store.port());
    list(0);
    assertEquals("/backups", store.requests.getLast().path());
    environment.put("KV_S3_ADDRESSING_STYLE", "virtual");
    listInNewJvm(0);
    assertEquals("backups.localhost:" + store.port(), store.header("Host"));
    assertEquals("/", store.requests.getLast().path());
    environment.put("KV_S3_ADDRESSING_STYLE", "host");
    assertContains(list(2), "must be path or virtual");
  }

  @ParameterizedTest
  @ValueSource(strings = {"projected", "projected\n"})
  void podIdentitySignsWithTheCredentialsOfItsAgent(String token) throws Exception {
    environment.clear();
    start("http");
    try (var agent = MockS3Server.plain()) {
      agent.answer(
          200,
          """
          {"AccessKeyId":"POD","SecretAccessKey":"s","Token":"session","Expiration":"%s"}
          """
              .formatted(Instant.now().plusSeconds(3600)));
      environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", agent.url() + "/v1/credentials");
      setFile("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", token);
      listInNewJvm(0);
      assertEquals("projected", agent.header("Authorization"));
      assertContains(store.header("Authorization"), "Credential=POD/");
      assertEquals("session", store.header("X-Amz-Security-Token"));
      agent.answer(403, "{}");
      assertContains(listInNewJvm(3), "no credentials from", agent.url(), "answers 403");
    }
  }

  @Test
  void webIdentityUsesTheBundleAndTheProxy() throws Exception {
    environment.clear();
    start("http");
    try (var sts = MockS3Server.secure(CA.issue());
        var proxy = new MockForwardProxy(sts.port(), "")) {
      sts.answer(
          200,
          """
          <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>session</SessionToken><Expiration>%s</Expiration>
          </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
          """
              .formatted(Instant.now().plusSeconds(3600)));
      environment.put("AWS_ENDPOINT_URL_STS", sts.url());
      environment.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/backup");
      environment.put("HTTPS_PROXY", proxy.address());
      setFile("AWS_WEB_IDENTITY_TOKEN_FILE", "projected");
      list(0);
      assertContains(store.header("Authorization"), "Credential=ROLE/");
      assertFalse(proxy.heads.isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "https, HTTPS_PROXY, '', true",
    "https, https_proxy, .svc, true",
    "https, HTTP_PROXY, 127.0.0.1, false",
    "https, HTTPS_PROXY, 127.0.0.0/8, false",
    "http, HTTP_PROXY, '', true",
    "http, HTTPS_PROXY, '', false",
    "http, http_proxy, '.svc, 127.0.0.1', false"
  })
  void theSchemeChoosesTheProxy(String scheme, String variable, String noProxy, boolean isUsed)
      throws Exception {
    start(scheme);
    try (var proxy = new MockForwardProxy(store.port(), "")) {
      environment.put(variable, "http://" + proxy.address());
      environment.put("NO_PROXY", noProxy);
      assertContains(list(0), EMPTY);
      assertEquals(isUsed, !proxy.heads.isEmpty());
    }
  }

  @Test
  void thePasswordOfATunnelGoesOnlyToTheProxy() throws Exception {
    start("https");
    try (var proxy = new MockForwardProxy(store.port(), "Basic bWU6cEBzcw==")) {
      environment.put("HTTPS_PROXY", "http://me:p%40ss@" + proxy.address());
      listInNewJvm(0);
      assertFalse(proxy.heads.isEmpty());
      assertEquals("", store.header("Proxy-Authorization"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void aWrongProxyPasswordFailsAtOnceAndIsNotShown(String scheme) throws Exception {
    start(scheme);
    try (var proxy = new MockForwardProxy(store.port(), "Basic other")) {
      environment.put(scheme + "_proxy", "http://me:mistyped@" + proxy.address());
      String message = list(3);
      assertContains(message, proxy.address() + " of " + scheme + "_proxy answers 407", NO_RETRY);
      assertContains(message, "add 127.0.0.1 to NO_PROXY");
      assertFalse(message.contains("mistyped"), message);
      assertTrue(proxy.heads.size() <= 2, proxy.heads.toString());
    }
  }

  @Test
  void aLoneHttpProxyIsRefusedForAnHttpsStore() throws Exception {
    start("https");
    environment.put("HTTP_PROXY", "http://127.0.0.1:" + store.port());
    assertContains(list(3), "set HTTPS_PROXY", "add 127.0.0.1 to NO_PROXY");
  }

  @Test
  void anUnsupportedProxyIsReportedWithTheWayAroundIt() throws Exception {
    start("https");
    environment.put("HTTPS_PROXY", "socks5://127.0.0.1:" + store.port());
    assertContains(list(3), "HTTPS_PROXY is not http://", "add 127.0.0.1 to NO_PROXY");
    environment.put("NO_PROXY", "127.0.0.1");
    assertContains(list(0), EMPTY);
  }

  private void start(String scheme) throws Exception {
    use(scheme.equals("https") ? MockS3Server.secure(CA.issue()) : MockS3Server.plain());
  }

  private void use(MockS3Server server) throws IOException {
    store = server;
    environment.put("AWS_ENDPOINT_URL", store.url());
    setFile("AWS_CA_BUNDLE", CA.pem());
  }

  private void setFile(String variable, String content) throws IOException {
    environment.put(variable, Files.writeString(folder.resolve(variable), content).toString());
  }

  private BackupTarget open() {
    return BackupTargets.open("s3://backups", environment);
  }

  private String list(int exitCode) {
    var typed = new Typed();
    environment.forEach(typed::and);
    assertEquals(exitCode, typed.run("backup", "list", "--in=s3://backups"), typed.err());
    return typed.err();
  }

  /**
   * For what the SDK and the JDK read from the process. It inherits no variable, and has no DNS.
   */
  private String listInNewJvm(int exitCode) throws Exception {
    Path hosts =
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost backups.localhost\n");
    Path log = folder.resolve("log");
    var command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + hosts,
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "backup",
            "list",
            "--in=s3://backups");
    command.environment().clear();
    command.environment().putAll(environment);
    Process process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertEquals(exitCode, process.waitFor(), Files.readString(log));
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), text);
    }
  }
}
