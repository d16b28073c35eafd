/**
 * The conventions of meta's JSON: members that are left out while they have their default, node ids
 * as unsigned text, and the refusal of conflicting members. {@code MetaJson} reads and writes the
 * texts. Nothing here has state or knows a type of meta.
 */
package dev.kvorum.kvnode.meta.json;
