package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FloorTest {

  @Test
  void noFeatureHasAConstantAtOrBelowTheFloor() throws IllegalAccessException {
    for (Field constant : FeatureLevel.class.getFields()) {
      assertTrue(
          Set.of("FIRST", "OLDEST").contains(constant.getName())
              || constant.getInt(null) > FeatureLevel.OLDEST,
          "every cluster has " + constant.getName() + ": delete it, and the branches without it");
    }
  }
}
