package dev.kvorum.client.admin;

import java.util.List;

/** The caller of a request, and what it may do. */
public record CallerInfo(String name, String access, String admin, List<UserInfo.Grant> grants) {
  CallerInfo(JsonMembers json) {
    this(
        json.text("name"),
        json.text("access"),
        json.text("admin"),
        json.list("grants", UserInfo.Grant::new));
  }
}
