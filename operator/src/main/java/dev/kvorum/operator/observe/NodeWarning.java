package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.WarningList;
import java.time.Duration;

/**
 * A warning of {@code kv status}, with what the operator knows of it.
 *
 * @param age for how long each observation has had a warning of this name
 * @param concernsOnlyDroppedKeyspaces whether no client uses any of its shards
 */
public record NodeWarning(
    WarningList.Warning reported, Duration age, boolean concernsOnlyDroppedKeyspaces) {}
