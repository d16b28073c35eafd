package dev.kvorum.kvnode.sim.returns;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KnownLimitTest {

  @ParameterizedTest
  @EnumSource(KnownLimit.class)
  void usersCanReadEachLimitThatTheSeedsExcuse(KnownLimit limit) throws IOException {
    String page = Files.readString(Checkout.file("docs/" + limit.page));
    assertTrue(page.replaceAll("\\s+", " ").contains(limit.reason), limit.reason);
  }
}
