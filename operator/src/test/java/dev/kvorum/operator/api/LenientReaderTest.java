package dev.kvorum.operator.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LenientReaderTest {

  private static final KubernetesSerialization JSON = new KubernetesSerialization();
  private static final Map<String, Class<? extends KvorumResource<?, ?>>> KINDS =
      Map.of(
          "KVCluster",
          KVCluster.class,
          "KVKeyspace",
          KVKeyspace.class,
          "KVRestore",
          KVRestore.class,
          "KVStandby",
          KVStandby.class,
          "KVUser",
          KVUser.class);

  /** Also the values that every CRD so far refuses: that of a later version may allow them. */
  @Test
  void everyExtremeValueOfASpecIsReadOrNamed() {
    for (ExtremeValue extreme : ExtremeValue.allOf("spec")) {
      if (extreme.field().equals("spec")) {
        continue; // no CRD admits a spec without its required fields
      }
      read(extreme)
          .specProblem()
          .ifPresent(
              problem -> {
                assertTrue(problem.startsWith(extreme.field()), extreme + ": " + problem);
                assertTrue(problem.length() < 500, extreme::toString);
              });
    }
  }

  @Test
  void noExtremeValueOfAStatusMakesAResourceUnusable() {
    for (ExtremeValue extreme : ExtremeValue.allOf("status")) {
      assertEquals(Optional.empty(), read(extreme).specProblem(), extreme::toString);
    }
  }

  @Test
  void anUnusableResourceAndItsCopyStillNameTheirUser() {
    KVUser read =
        JSON.unmarshal(
            "spec: {cluster: kv, name: app, admin: root, limits: {requestsPerSecond: 10000000000}}",
            KVUser.class);

    for (KVUser user : List.of(read, JSON.clone(read))) {
      assertEquals("kv app", user.getSpec().cluster() + " " + user.user());
      assertNull(user.getSpec().limits());
      assertEquals(
          Optional.of(
              "spec.admin: \"root\" is not a value that this version of the operator can read;"
                  + " spec.limits.requestsPerSecond: 10000000000 is beyond the range of this field, which ends at 2147483647"),
          user.specProblem());
    }
  }

  /** The live tests leave the huge exponents out, since the API server would compute them too. */
  @ParameterizedTest
  @CsvSource({
    "512Mi, true",
    "0.5, true",
    ".5Gi, true",
    "+1e+09, true",
    "' 2 ', true",
    "2GB, false",
    "1e999999999, false",
    "1e-999999999, false"
  })
  void onlyQuantitiesThatCanBeComputedAreUsable(String amount, boolean isUsable) {
    KVCluster cluster =
        JSON.unmarshal(
            "spec: {resources: {limits: {cpu: '%s'}}}".formatted(amount), KVCluster.class);
    assertEquals(isUsable, cluster.specProblem().isEmpty());
  }

  @Test
  void aHugeAmountOfBytesDoesNotWrapAround() {
    assertEquals(1L << 50, Quantities.bytes("1Pi"));
    assertEquals(Long.MAX_VALUE, Quantities.bytes("17Ei"));
  }

  private static KvorumResource<?, ?> read(ExtremeValue extreme) {
    ObjectNode resource = JsonNodeFactory.instance.objectNode();
    resource.set("spec", ExtremeValue.validSpec(extreme.kind()));
    resource.set(extreme.path().getFirst(), ExtremeValue.inContext(List.of(extreme)));
    return JSON.convertValue(resource, KINDS.get(extreme.kind()));
  }
}
