package dev.kvorum.client.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialFilesTest {

  @ParameterizedTest
  @CsvSource({
    "KVORUM_CA,       x,   kv:8443,        https://kv:8443",
    "KVORUM_CA_PEM,   x,   kv:8443,        https://kv:8443",
    "KVORUM_CERT,     x,   kv:8443,        https://kv:8443",
    "KVORUM_KEY,      x,   kv:8443,        https://kv:8443",
    "KVORUM_TLS_NAME, x,   kv,             https://kv:443",
    "KVORUM_CA,       x,   http://kv:8080, http://kv:8080",
    "KVORUM_CA,       ' ', kv:8080,        http://kv:8080",
    "KVORUM_TOKEN,    x,   kv:8080,        http://kv:8080"
  })
  void anEndpointWithoutASchemeSpeaksTlsIfTlsIsConfigured(
      String variable, String value, String written, String expected) {
    assertEquals(
        expected,
        new CredentialFiles(Map.of(variable, value)).endpoints(written).get(0).toString());
  }
}
