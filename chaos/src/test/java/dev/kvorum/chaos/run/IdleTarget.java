package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.outcome.Conclusion;
import dev.kvorum.chaos.schedule.GracePeriod;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** A cluster without nodes, of which a test overrides what it needs. */
public class IdleTarget implements Target {
  @Override
  public String description() {
    return "a stub";
  }

  @Override
  public List<Node> nodes() {
    return List.of();
  }

  @Override
  public void kill(List<Node> nodes, GracePeriod gracePeriod) {
    throw new AssertionError("no node may be killed");
  }

  @Override
  public Set<String> ending(AdminApi admin) throws IOException {
    return Set.of();
  }

  @Override
  public boolean isBack(Node killed, AdminApi admin) {
    return false;
  }

  @Override
  public Set<String> activities() {
    return Set.of();
  }

  @Override
  public void announce(Conclusion conclusion, String words) {}

  @Override
  public void close() {}
}
