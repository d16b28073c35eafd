package dev.kvorum.kvnode.shard.machine;

import java.util.List;

/** Is told of changes of keys, on the thread that applies them, when the engine has them. */
public interface ChangeListener {

  ChangeListener NONE =
      new ChangeListener() {
        @Override
        public void changed(List<byte[]> keys, long version) {}

        @Override
        public void reset(long version) {}
      };

  /**
   * @param version of the shard from now on
   */
  void changed(List<byte[]> keys, long version);

  /** The shard has other hashes, other settings or another state. */
  void reset(long version);
}
