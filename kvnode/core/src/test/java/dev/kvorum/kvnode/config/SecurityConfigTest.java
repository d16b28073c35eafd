package dev.kvorum.kvnode.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityConfigTest {

  private static final String FILES = "tls-cert=c tls-key=k tls-ca=a ";

  private static SecurityConfig read(String flags) {
    return config(flags).security();
  }

  private static NodeConfig config(String flags) {
    Map<String, String> named = new HashMap<>();
    for (String flag : flags.split(" ", -1)) {
      named.put(flag.substring(0, flag.indexOf('=')), flag.substring(flag.indexOf('=') + 1));
    }
    return ConfigReader.read(named, Map.of());
  }

  @Test
  void aNodeIsOpenByDefaultAndIgnoresTheVariablesOfKv() {
    Map<String, String> ofKv =
        Map.of(
            "KVORUM_CA",
            "a",
            "KVORUM_CA_PEM",
            "p",
            "KVORUM_TOKEN",
            "t",
            "KVORUM_CERT",
            "c",
            "KVORUM_KEY",
            "k",
            "KVORUM_LOCK_TOKEN",
            "7",
            "KVORUM_TOKEN_FILE",
            "t",
            "KVORUM_TLS_NAME",
            "n");
    assertEquals(
        new SecurityConfig(Optional.empty(), false, 8443, 9443, AccessMode.OPEN),
        ConfigReader.read(Map.of(), ofKv).security());
  }

  @Test
  void inKubernetesTheNameIsThatOfThePeersService() {
    SecurityConfig config =
        read(FILES + "tls-nodes=required discovery=kubernetes cluster-name=demo namespace=shop");
    assertEquals("demo-peers.shop.svc", config.tls().orElseThrow().name());
  }

  @ParameterizedTest
  @CsvSource({"optional, PREFERRED", "required, REQUIRED"})
  void thePeerPortNeedsTlsIfClientsDo(String clients, TlsSettings.Mode mode) {
    SecurityConfig config = read(FILES + "tls-name=n tls-nodes=preferred tls-clients=" + clients);
    assertEquals(mode, config.tls().orElseThrow().mode());
  }

  @ParameterizedTest
  @CsvSource({
    "name=a, localhost",
    "host=::1, localhost",
    "host=localhost access=observe, localhost",
    "allowed-hosts=kv.example, kv.example",
    "host=0.0.0.0, ''",
    FILES + "tls-name=n tls-nodes=required access=enforced, ''"
  })
  void anOpenNodeOnLoopbackAnswersOnlyToLocalhost(String flags, String hosts) {
    assertEquals(hosts, String.join(",", config(flags).sites().hosts()));
  }

  @Test
  void offNeedsNoQuotesInYaml(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("kvorum.yaml"), "tls-nodes: off\n");
    assertEquals(Optional.empty(), read("config=" + file).tls());
  }

  @ParameterizedTest
  @CsvSource({
    "access=enforced, needs tls-nodes=required",
    FILES + "tls-name=n tls-nodes=preferred access=enforced, needs tls-nodes=required"
  })
  void rightsNeedTlsBetweenNodes(String flags, String said) {
    settingsThatProtectNothingAreRefused(flags, said);
  }

  @ParameterizedTest
  @CsvSource({
    "tls-cert=c, has no effect with tls-nodes=off",
    "tls-clients=required, needs tls-nodes",
    "tls-nodes=required tls-cert=c tls-key=k, tls-ca '' names no file",
    FILES + "tls-nodes=required, tls-name '' is empty",
    FILES + "tls-nodes=required tls-name=*.example, without a wildcard",
    "tls-nodes=true, preferred or required",
    "access=closed, observe or enforced"
  })
  void settingsThatProtectNothingAreRefused(String flags, String said) {
    String message = assertThrows(ConfigException.class, () -> read(flags)).getMessage();
    assertTrue(message.contains(said), message);
  }
}
