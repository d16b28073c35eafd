package dev.kvorum.client;

import static dev.kvorum.client.Condition.always;
import static dev.kvorum.client.Operation.utf8;

import dev.kvorum.client.call.CallFailedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The reads and writes of one run of a function of {@link Keyspace#transact}. Writes stay here
 * until the function has returned.
 *
 * <p>It reads and writes up to 512 keys. A further one throws {@link IllegalStateException}, as
 * does any use after the function has ended. It is not thread-safe.
 */
public final class Transaction {
  private static final int KEYS_MAX = 512;

  private final Function<byte[], Reply> reader;
  private final Map<byte[], KeyRead> reads = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<byte[], Operation> writes = new TreeMap<>(Arrays::compareUnsigned);
  private final Set<byte[]> deleted = new TreeSet<>(Arrays::compareUnsigned);
  private int keys;
  private boolean isOver;

  Transaction(Function<byte[], Reply> reader) {
    this.reader = reader;
  }

  /**
   * Reads a key. A second read gives the same answer, unless this transaction has written the key:
   * then it gives that value, with {@link Version#UNKNOWN} and without a TTL. Once the function has
   * called {@link Entry#ttl}, a touch of the key counts as a change.
   */
  public Optional<Entry> get(String key) {
    return get(utf8(key));
  }

  /** As {@link #get(String)}. */
  public Optional<Entry> get(byte[] key) {
    requireRunning();
    Operation write = writes.get(key);
    if (write == null) {
      return reads.computeIfAbsent(key.clone(), this::read).entry();
    }
    return write.type() == Operation.Type.PUT
        ? Optional.of(Entry.of(key, write.value(), Version.UNKNOWN))
        : Optional.empty();
  }

  /**
   * Writes a key at the commit. The last write of a key counts. A key that the function has read
   * keeps its TTL, unless an option sets one. Any other key is replaced as by {@link Keyspace#put}.
   * A key that the function has deleted has no TTL left to keep.
   *
   * @param options {@link Option#ttl}, {@link Option#noTtl}, {@link Option#keepTtl}
   */
  public Transaction put(String key, String value, Option... options) {
    return put(utf8(key), utf8(value), options);
  }

  /** As {@link #put(String, String, Option...)}. */
  public Transaction put(String key, byte[] value, Option... options) {
    return put(utf8(key), value, options);
  }

  /** As {@link #put(String, String, Option...)}. */
  public Transaction put(byte[] key, byte[] value, Option... options) {
    CallOptions.of("a put in a transaction", List.of(Option.Kind.TTL), options);
    return write(Operation.put(key, value, always(), options));
  }

  /** Deletes a key at the commit. The key need not exist. */
  public Transaction delete(String key) {
    return delete(utf8(key));
  }

  /** As {@link #delete(String)}. */
  public Transaction delete(byte[] key) {
    return write(Operation.delete(key, always()));
  }

  private KeyRead read(byte[] key) {
    countKey();
    Reply reply = reader.apply(key);
    Optional<Entry> found = reply.entry(key);
    if (found.isPresent() && !found.get().version().isKnown()) {
      throw new NotDoneException("transact", new CallFailedException("a proxy removes the ETag"));
    }
    return new KeyRead(found, reply, reply.clusterKeepsTtls(), System.nanoTime());
  }

  private Transaction write(Operation operation) {
    requireRunning();
    if (!writes.containsKey(operation.key()) && !reads.containsKey(operation.key())) {
      countKey();
    }
    if (operation.type() == Operation.Type.DELETE) {
      deleted.add(operation.key());
    }
    writes.put(operation.key(), operation);
    return this;
  }

  private void requireRunning() {
    if (isOver) {
      throw new IllegalStateException("the function of this transaction has ended");
    }
  }

  private void countKey() {
    if (++keys > KEYS_MAX) {
      throw new IllegalStateException("a transaction reads and writes up to " + KEYS_MAX + " keys");
    }
  }

  <T> T run(Function<Transaction, T> function) {
    try {
      return function.apply(this);
    } finally {
      isOver = true;
    }
  }

  /** In ascending order. */
  List<byte[]> keysRead() {
    return List.copyOf(reads.keySet());
  }

  /** The batch that commits it. */
  List<Operation> commit() {
    if (writes.isEmpty()) {
      return validation();
    }
    List<Operation> steps = checks();
    steps.removeIf(check -> writes.containsKey(check.key()));
    writes.values().forEach(write -> steps.add(ifUnchanged(write)));
    return steps;
  }

  /** A check beside it would count the key's value twice towards the limit of a batch. */
  private Operation ifUnchanged(Operation write) {
    KeyRead found = reads.get(write.key());
    if (deleted.contains(write.key())) {
      return write.with(
          found == null ? always() : found.unchanged(),
          write.options().keepsTtl() ? CallOptions.NONE : write.options());
    }
    return found == null ? write : found.ifUnchanged(write);
  }

  /** The batch that shows that its reads are of one moment, as a single read always is. */
  List<Operation> validation() {
    return reads.size() > 1 ? checks() : List.of();
  }

  private List<Operation> checks() {
    List<Operation> checks = new ArrayList<>();
    reads.forEach((key, found) -> checks.add(Operation.check(key, found.unchanged())));
    return checks;
  }
}
