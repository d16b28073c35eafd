package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.compare.ComparisonRequest.ReadPage;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.View;
import java.util.List;

/** Tells tests of other packages which rows of a small shard a comparison reads. */
public final class ComparedKeys {

  private ComparedKeys() {}

  public static List<byte[]> of(Engine engine) {
    var request = new ReadPage(0, 0, new byte[0], ComparedPage.PAIRS_MAX, true);
    try (View view = engine.view()) {
      var listed = (ComparisonReply.Pairs) new ComparedPage(view, request).read(Clock.SYSTEM);
      return listed.pairs().stream().map(ComparisonReply.Pair::key).toList();
    }
  }
}
