/**
 * The Java client of Kvorum. Begin with {@link dev.kvorum.client.Kvorum}, and read and write keys
 * through a {@link dev.kvorum.client.Keyspace}.
 *
 * <pre>{@code
 * try (Kvorum kvorum = Kvorum.fromEnvironment()) {
 *   Keyspace shop = kvorum.keyspace("default");
 *   shop.put("greeting", "hello");
 *   System.out.println(shop.get("greeting").orElseThrow().text());
 * }
 * }</pre>
 *
 * <p>A call moves on to other nodes until it has a result or its timeout is over, and it never
 * applies a write twice. A call that fails throws {@link dev.kvorum.client.NotDoneException} if
 * nothing was changed, and else {@link dev.kvorum.client.OutcomeUnknownException}.
 *
 * <p>Keys and values are bytes; a {@code String} stands for its UTF-8. No argument and no result is
 * null. A blocking call may be made by a virtual thread. It runs on that thread unless it joins a
 * batch. Only this package is API: the packages below it may change in any release.
 */
package dev.kvorum.client;
