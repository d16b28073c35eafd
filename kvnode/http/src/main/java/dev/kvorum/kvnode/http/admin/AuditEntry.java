package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminJson;
import io.helidon.http.HttpPrologue;
import io.helidon.http.Status;
import java.util.StringJoiner;

/** The audit log's entry for one request for a change. For the request's thread. */
final class AuditEntry {

  private final StringJoiner text = new StringJoiner(" ");
  private boolean unchanged;
  private boolean changed;

  AuditEntry(HttpPrologue request) {
    text.add(request.method().text()).add(request.uriPath().rawPath());
    if (request.hasQuery()) {
      text.add(request.query().rawValue());
    }
  }

  /** Adds a detail of the change that the path doesn't show. */
  void add(String detail) {
    text.add(detail);
  }

  void add(Record detail) {
    add(AdminJson.write(detail).toString());
  }

  /** The request changes nothing, or is one of many steps of a change that is logged. */
  void markUnchanged() {
    unchanged = true;
  }

  /** A part of the change is done, however the rest ends. */
  void markChanged() {
    changed = true;
  }

  /** Whether something has changed, or may have. */
  boolean isChange(Status status) {
    return changed
        || status.equals(Status.GATEWAY_TIMEOUT_504)
        || status.family() == Status.Family.SUCCESSFUL && !unchanged;
  }

  String text() {
    return text.toString();
  }
}
