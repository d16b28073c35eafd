package dev.kvorum.examples.orders;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Transaction;
import java.util.List;
import java.util.Optional;

/** Keeps a counter in {@code stock/ITEM}, and the items of an order in {@code orders/ID}. */
record Shop(Keyspace keys) {

  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason);
    }
  }

  long stock(String item) {
    return count(keys.get("stock/" + item));
  }

  long restock(String item, long count) {
    return keys.add("stock/" + item, count);
  }

  /** Takes all items from the stock, or none. Returns false if the order was placed before. */
  boolean place(String id, List<String> items) {
    String text = String.join(" ", items);
    return keys.transact(
        tx -> {
          Optional<Entry> order = tx.get("orders/" + id);
          if (order.isEmpty()) {
            items.forEach(item -> changeStock(tx, item, -1));
            tx.put("orders/" + id, text);
          } else if (!order.get().text().equals(text)) {
            throw new Refused("order " + id + " has other items");
          }
          return order.isEmpty();
        });
  }

  /** Puts the items back. Returns false if there is no such order. */
  boolean cancel(String id) {
    return keys.transact(
        tx -> {
          Optional<Entry> order = tx.get("orders/" + id);
          if (order.isPresent()) {
            List.of(order.get().text().split(" ")).forEach(item -> changeStock(tx, item, 1));
            tx.delete("orders/" + id);
          }
          return order.isPresent();
        });
  }

  private static void changeStock(Transaction tx, String item, long by) {
    long left = count(tx.get("stock/" + item)) + by;
    if (left < 0) {
      throw new Refused(item + " is sold out");
    }
    tx.put("stock/" + item, Long.toString(left));
  }

  private static long count(Optional<Entry> stock) {
    return stock.map(entry -> Long.parseLong(entry.text())).orElse(0L);
  }
}
