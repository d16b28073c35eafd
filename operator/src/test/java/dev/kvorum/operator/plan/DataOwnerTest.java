package dev.kvorum.operator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class DataOwnerTest {

  private static final DesiredState KEEPS = OperatorSimulation.desired(3, 4, "a");
  private static final DesiredState DELETES =
      new DesiredState("kv", 3, 4, 3, "rocksdb", 1L << 40, true, false, false, false, "a");

  @Test
  void dataStaysUnlessTheSpecDeletesIt() {
    assertEquals(DataOwner.NOBODY, DataOwner.of(KEEPS, PlannerFixture.well(3).observed()));
    assertEquals(DataOwner.RESOURCE, DataOwner.of(DELETES, PlannerFixture.well(3).observed()));
  }

  @Test
  void newClusterIsOwnedFromTheStepThatFormsIt() {
    PlannerFixture plannerFixture = PlannerFixture.empty(3);
    assertEquals(DataOwner.RESOURCE, DataOwner.of(DELETES, plannerFixture.observed()));
    plannerFixture.pods.put(1, PlannerFixture.down("a", "ErrImagePull"));
    assertEquals(DataOwner.UNKNOWN, DataOwner.of(DELETES, plannerFixture.observed()));
  }

  @Test
  void dataOfAnotherSpecGoesWithNobody() {
    PlannerFixture plannerFixture = PlannerFixture.well(3);
    plannerFixture.engine = "lmdb";
    assertEquals(DataOwner.NOBODY, DataOwner.of(DELETES, plannerFixture.observed()));
  }

  @Test
  void theOwnerIsUnknownWhileTheCoordinatorIsNotHeard() {
    PlannerFixture plannerFixture = PlannerFixture.well(3);
    plannerFixture.coordinatorHeard = false;
    assertEquals(DataOwner.UNKNOWN, DataOwner.of(DELETES, plannerFixture.observed()));
    plannerFixture.members.clear();
    assertEquals(DataOwner.UNKNOWN, DataOwner.of(DELETES, plannerFixture.observed()));
    plannerFixture.journal = Optional.empty();
    assertEquals(DataOwner.UNKNOWN, DataOwner.of(DELETES, plannerFixture.observed()));
  }
}
