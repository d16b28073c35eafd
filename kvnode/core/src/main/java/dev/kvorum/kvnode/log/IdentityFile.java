package dev.kvorum.kvnode.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads and replaces {@code node.json}. */
final class IdentityFile {

  static final String PATH = "node.json";

  /** The newest format. It adds the feature level, and is written from the second level on. */
  private static final int FORMAT = 3;

  private static final int FORMAT_WITHOUT_LEVEL = 2;

  /** The last format without a checksum. */
  private static final int FORMAT_UNSEALED = 1;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final MirroredFile file;

  IdentityFile(Disk disk) {
    file = new MirroredFile(disk, PATH);
  }

  Optional<NodeIdentity> read() throws IOException {
    if (!file.disk().exists(PATH) && !Wal.exists(file.disk())) {
      return Optional.empty(); // a wipe may have missed the copy
    }
    Optional<NodeIdentity> found = file.read().map(IdentityFile::decode);
    Optional<NodeIdentity> copy = file.readCopy().map(IdentityFile::decode);
    if (found.isPresent()
        && copy.filter(found.get()::isOlderThan).isPresent()
        && Wal.exists(file.disk())) {
      // The log may have been put back with it (safety rule 3).
      WalDamageNote.write(file.disk(), PATH + " was replaced by an older version");
      return copy;
    }
    return found;
  }

  /** Durable when it returns; after a crash the file is the old or the new one. */
  void replace(NodeIdentity identity) throws IOException {
    file.replace(encode(identity));
  }

  static String encode(NodeIdentity identity) {
    ObjectNode json = JSON.createObjectNode();
    boolean hasLevel = identity.level() > FeatureLevel.FIRST;
    json.put("format", hasLevel ? FORMAT : FORMAT_WITHOUT_LEVEL);
    json.put("nodeId", identity.nodeName());
    identity.clusterId().ifPresent(id -> json.put("clusterId", id));
    json.put("bootCounter", identity.bootCounter());
    identity.machineBoot().ifPresent(boot -> json.put("machineBoot", boot));
    json.put("run", identity.run().name());
    json.put("log", identity.log().name());
    if (hasLevel) {
      json.put("level", identity.level());
    }
    if (identity.foundedBy() != 0) {
      json.put("foundedBy", identity.foundedBy());
    }
    new TreeMap<>(identity.peerTimes())
        .forEach(
            (node, times) ->
                json.withObjectProperty("peerTimes")
                    .putObject(Long.toUnsignedString(node))
                    .put("shown", times.shown())
                    .put("seen", times.seen()));
    return ChecksummedJson.addChecksum(json.toPrettyString());
  }

  static NodeIdentity decode(String text) {
    try {
      JsonNode json = JSON.readTree(text);
      refuseNewer(json);
      refuseDamaged(json, ChecksummedJson.check(text));
      return new NodeIdentity(
          Long.parseUnsignedLong(json.required("nodeId").textValue()),
          text(json, "clusterId"),
          json.required("bootCounter").longValue(),
          text(json, "machineBoot"),
          NodeIdentity.Run.valueOf(json.required("run").textValue()),
          NodeIdentity.Log.valueOf(json.required("log").textValue()),
          json.path("level").asInt(FeatureLevel.FIRST),
          json.path("foundedBy").asInt(0),
          peerTimes(json.path("peerTimes")));
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw new DataDirectoryException(
          PATH
              + " can't be understood, so this node doesn't know who it is. Restore the file, or"
              + " move the data directory aside and start the node empty: it joins as a new one",
          e);
    }
  }

  private static Map<Long, PeerTimes> peerTimes(JsonNode json) {
    return json.propertyStream()
        .collect(
            Collectors.toUnmodifiableMap(
                peer -> Long.parseUnsignedLong(peer.getKey()),
                peer ->
                    new PeerTimes(
                        peer.getValue().required("shown").longValue(),
                        peer.getValue().required("seen").longValue())));
  }

  private static void refuseDamaged(JsonNode json, ChecksummedJson.ChecksumStatus checksumStatus) {
    int format = json.required("format").intValue();
    boolean sound =
        switch (checksumStatus) {
          case WHOLE -> true;
          case BROKEN -> false;
          case NONE -> format == FORMAT_UNSEALED && !json.has("crc32c");
        };
    if (!sound) {
      throw new IllegalArgumentException("its checksum is not that of its content");
    }
  }

  private static void refuseNewer(JsonNode json) {
    int format = json.required("format").intValue();
    if (format > FORMAT) {
      throw new DataDirectoryException(
          PATH
              + " has format "
              + format
              + ", this version knows "
              + FORMAT
              + ". Start the version of kvnode that wrote it.");
    }
  }

  private static Optional<String> text(JsonNode json, String name) {
    return Optional.ofNullable(json.get(name)).map(JsonNode::textValue);
  }
}
