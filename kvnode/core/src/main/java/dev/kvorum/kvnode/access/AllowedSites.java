package dev.kvorum.kvnode.access;

import java.util.List;

/**
 * Which web pages may call a node from their readers' browsers.
 *
 * @param hosts host names that requests may use for this node, beside IP addresses; empty: any
 * @param origins whose pages may read responses (CORS): {@code https://app.example}, or {@code *}
 *     for all
 */
public record AllowedSites(List<String> hosts, List<String> origins) {

  /** Any host name, and no other origin. */
  public static final AllowedSites DEFAULT = new AllowedSites(List.of(), List.of());

  private static final String NAME = "[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_])?";

  /** All origins except {@code *}. */
  public List<String> namedOrigins() {
    return origins.stream().filter(origin -> !origin.equals("*")).toList();
  }

  /** Whether a text is a name of a host, without a port. */
  public static boolean isHostName(String text) {
    return text.matches(NAME);
  }

  /** Whether a text is an origin as browsers send it, or {@code *}. */
  public static boolean isOrigin(String text) {
    return text.equals("*")
        || text.matches("https?://(" + NAME + "|\\[[0-9A-Fa-f:.]+])(:[0-9]{1,5})?");
  }
}
