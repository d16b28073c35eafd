package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.text.NameSuggestion;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The operation of a line of a batch, and the members that the line may have. */
enum BatchOperation {
  PUT(BatchField.VALUE, BatchField.VALUE64, BatchField.ETAG, BatchField.TTL, BatchField.TTL_MS),
  GET,
  DELETE,
  CHECK,
  TOUCH(BatchField.TTL),
  ADD(BatchField.BY, BatchField.MIN, BatchField.MAX, BatchField.TTL, BatchField.TTL_IF_NONE);

  private static final List<String> SLUGS =
      Arrays.stream(values()).map(BatchOperation::slug).toList();

  private final String slug = name().toLowerCase(Locale.ROOT);

  private final Set<BatchField> members =
      EnumSet.of(
          BatchField.OP,
          BatchField.KEY,
          BatchField.KEY64,
          BatchField.IF_MATCH,
          BatchField.IF_NONE_MATCH,
          BatchField.IF_DEADLINE);

  BatchOperation(BatchField... own) {
    members.addAll(List.of(own));
  }

  String slug() {
    return slug;
  }

  boolean takes(BatchField member) {
    return members.contains(member);
  }

  /** The members as the end of a sentence. */
  String taken() {
    return members.stream().map(BatchField::slug).collect(Collectors.joining(", ")) + ".";
  }

  /**
   * @param op as the line has it; a line without one is a put
   */
  static BatchOperation named(@Nullable String op) throws BatchParser.BadLine {
    if (op == null) {
      return PUT;
    }
    for (BatchOperation operation : values()) {
      if (operation.slug().equals(op)) {
        return operation;
      }
    }
    String quoted = QueryParameters.quoted(op);
    throw new BatchParser.BadLine(
        "The op '"
            + quoted
            + "' is not known"
            + NameSuggestion.closest(quoted, SLUGS)
                .map(near -> "; did you mean '" + near + "'?")
                .orElse(".")
            + " Known ones: "
            + String.join(", ", SLUGS)
            + ".");
  }
}
