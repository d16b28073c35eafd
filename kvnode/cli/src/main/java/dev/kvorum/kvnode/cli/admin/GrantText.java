package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.TextArguments;
import java.util.List;

/** A grant as {@code KEYSPACE:PREFIX:RIGHTS}; the prefix may have colons of its own. */
final class GrantText {

  private GrantText() {}

  /** The node checks the parts. */
  static ObjectNode parse(String text) {
    int first = text.indexOf(':');
    int last = text.lastIndexOf(':');
    if (first == last) {
      throw CommandFailedException.usage(
          "--grant '%s' is not KEYSPACE:PREFIX:RIGHTS".formatted(text),
          "For example 'default:orders/:read,write', or 'default::read' for all keys.");
    }
    ObjectNode grant =
        JsonNodeFactory.instance
            .objectNode()
            .put("keyspace", text.substring(0, first))
            .put("prefix", TextArguments.checked("--grant", text.substring(first + 1, last)));
    ArrayNode may = grant.putArray("may");
    List.of(text.substring(last + 1).split(",", -1)).forEach(right -> may.add(right.strip()));
    return grant;
  }

  static String of(UserInfo.Grant grant) {
    return "%s:%s:%s".formatted(grant.keyspace(), grant.prefix(), String.join(",", grant.may()));
  }
}
