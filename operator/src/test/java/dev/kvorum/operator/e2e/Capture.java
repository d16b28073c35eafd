package dev.kvorum.operator.e2e;

import dev.kvorum.operator.model.ObjectNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The packets that tcpdump has seen between a cluster's nodes.
 *
 * @param bytes of TCP payload
 * @param plainBytes those that are not part of a TLS record
 * @param showsKeys whether keys of {@link Clients} can be read in it
 */
record Capture(long bytes, long plainBytes, boolean showsKeys) {

  private static final int PACKETS = 3_000;
  private static final int MINUTES_MAX = 3;

  private static final int FILE_HEADER = 24;
  private static final int PACKET_HEADER = 16;
  private static final int ETHERNET_HEADER = 14;
  private static final int RECORD_HEADER = 5;
  private static final int RECORD_MAX = 16_384 + 256;

  /** Listens at the interface of {@code E2E_CAPTURE}, to this cluster's pods alone. */
  static Capture of(TestCluster cluster, Path scratch) throws IOException, InterruptedException {
    Path file = Files.createTempFile(scratch, "peers", ".pcap");
    String hosts =
        cluster.pods().stream()
            .map(pod -> "host " + pod.getStatus().getPodIP())
            .collect(Collectors.joining(" or "));
    Command.run(
        List.of(
            "tcpdump",
            "--interface=" + cluster.settings().captureInterface(),
            "--relinquish-privileges=" + System.getProperty("user.name"),
            "-c" + PACKETS,
            "-w" + file,
            "ip and tcp port %d and (%s)".formatted(ObjectNames.PEER_PORT, hosts)),
        MINUTES_MAX);
    return of(streams(Files.readAllBytes(file)));
  }

  private static Capture of(Map<String, SortedMap<Long, byte[]>> streams) {
    var all = new ByteArrayOutputStream();
    long plain = 0;
    for (SortedMap<Long, byte[]> stream : streams.values()) {
      var run = new ByteArrayOutputStream();
      long next = stream.firstKey();
      for (var segment : stream.entrySet()) {
        if (segment.getKey() > next) { // packets are missing
          plain += outsideOfRecords(run.toByteArray());
          run.reset();
        }
        byte[] data = segment.getValue();
        int known = Math.clamp(next - segment.getKey(), 0, data.length);
        run.write(data, known, data.length - known);
        all.write(data, known, data.length - known);
        next = Math.max(next, segment.getKey() + data.length);
      }
      plain += outsideOfRecords(run.toByteArray());
    }
    return new Capture(
        all.size(), plain, all.toString(StandardCharsets.ISO_8859_1).contains("e2e/"));
  }

  /** A capture may begin in the middle of a record, so the first whole one is searched. */
  private static int outsideOfRecords(byte[] run) {
    for (int start = 0; start < Math.min(run.length, RECORD_MAX); start++) {
      int at = start;
      while (isRecord(run, at)) {
        at += RECORD_HEADER + (ByteBuffer.wrap(run).getShort(at + 3) & 0xffff);
      }
      if (at > start && at + RECORD_HEADER > run.length) {
        return 0;
      }
    }
    return run.length;
  }

  private static boolean isRecord(byte[] run, int at) {
    return at + RECORD_HEADER <= run.length
        && run[at] >= 20 // change_cipher_spec, alert, handshake, application_data
        && run[at] <= 23
        && run[at + 1] == 3
        && (run[at + 2] == 3 || run[at + 2] == 1)
        && (ByteBuffer.wrap(run).getShort(at + 3) & 0xffff) <= RECORD_MAX;
  }

  /** The payloads of each direction of each connection, by their sequence numbers. */
  private static Map<String, SortedMap<Long, byte[]>> streams(byte[] pcap) {
    Map<String, SortedMap<Long, byte[]>> streams = new HashMap<>();
    ByteBuffer file = ByteBuffer.wrap(pcap).order(ByteOrder.nativeOrder());
    int at = FILE_HEADER;
    while (at < pcap.length) {
      int ip = at + PACKET_HEADER + ETHERNET_HEADER;
      int end = at + PACKET_HEADER + file.getInt(at + 8);
      int tcp = ip + 4 * (pcap[ip] & 0x0f);
      int payload = tcp + 4 * ((pcap[tcp + 12] & 0xf0) >> 4);
      if (payload < end) {
        String addressesAndPorts =
            HexFormat.of().formatHex(pcap, ip + 12, ip + 20)
                + HexFormat.of().formatHex(pcap, tcp, tcp + 4);
        long sequence = Integer.toUnsignedLong(ByteBuffer.wrap(pcap).getInt(tcp + 4));
        streams
            .computeIfAbsent(addressesAndPorts, _ -> new TreeMap<>())
            .put(sequence, Arrays.copyOfRange(pcap, payload, end));
      }
      at = end;
    }
    return streams;
  }
}
