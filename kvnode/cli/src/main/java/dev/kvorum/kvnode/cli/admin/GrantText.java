package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.TextArguments;
import java.util.stream.Stream;

/** A grant as {@code KEYSPACE:PREFIX:RIGHTS}; the prefix may have colons of its own. */
final class GrantText {

  private GrantText() {}

  /** The node checks the parts. */
  static UserInfo.Grant parse(String text) {
    int first = text.indexOf(':');
    int last = text.lastIndexOf(':');
    if (first == last) {
      throw CommandFailedException.usage(
          "--grant '%s' is not KEYSPACE:PREFIX:RIGHTS".formatted(text),
          "For example 'default:orders/:read,write', or 'default::read' for all keys.");
    }
    return new UserInfo.Grant(
        text.substring(0, first),
        TextArguments.checked("--grant", text.substring(first + 1, last)),
        Stream.of(text.substring(last + 1).split(",", -1)).map(String::strip).toList());
  }

  static String of(UserInfo.Grant grant) {
    return "%s:%s:%s".formatted(grant.keyspace(), grant.prefix(), String.join(",", grant.may()));
  }
}
