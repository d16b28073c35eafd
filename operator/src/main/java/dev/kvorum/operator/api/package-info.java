/**
 * The custom resource {@code KVCluster}.
 *
 * <p>Plain data that Jackson reads and writes. A test generates the CRD from these classes, with
 * their defaults, rules and messages, and compares it with the committed file. The API server sets
 * the defaults of a spec; the constructors set them for a spec that doesn't come from there.
 *
 * <p>The classes ignore unknown fields, since the CRD may be that of a later operator. Otherwise a
 * single resource with a new field, even a default, would keep this operator from reading any
 * cluster. For the same reason {@link dev.kvorum.operator.api.KvorumResource} leaves out the values
 * that can't be used, since the CRD may also be that of an earlier operator, with fewer rules.
 */
package dev.kvorum.operator.api;
