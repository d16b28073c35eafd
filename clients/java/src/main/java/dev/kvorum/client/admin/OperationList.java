package dev.kvorum.client.admin;

import java.util.List;

/**
 * The answer to {@code GET /admin/operations}.
 *
 * @param ended the last ones, newest first
 */
public record OperationList(List<OperationInfo> running, List<OperationInfo> ended) {

  OperationList(JsonMembers json) {
    this(json.list("running", OperationInfo::new), json.list("ended", OperationInfo::new));
  }
}
