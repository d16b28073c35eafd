package dev.kvorum.client.admin;

import java.util.List;

/** The answer to {@code GET /admin/users}. */
public record UserList(List<UserInfo> users) {

  UserList(JsonMembers json) {
    this(json.list("users", UserInfo::new));
  }
}
