package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.operator.model.ObjectNames;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The CAs of a {@code ca.crt}: the current ones, and for a day those that they have replaced.
 *
 * @param formerUntil when each former CA is dropped, by its fingerprint
 */
record TrustBundle(List<X509Certificate> cas, SortedMap<String, Instant> formerUntil) {

  static final TrustBundle EMPTY = new TrustBundle(List.of(), new TreeMap<>());

  /** As long as nodes trust a CA that has left their file. */
  static final Duration OVERLAP = Duration.ofDays(1);

  private static final String ANNOTATION = "kvorum.dev/former-cas";
  private static final int FORMER_MAX = 16;

  /** Reads an object that the operator has written. A damaged one trusts nobody. */
  static TrustBundle of(StoredFiles stored) {
    try {
      SortedMap<String, Instant> until = new TreeMap<>();
      for (String entry : stored.annotations().getOrDefault(ANNOTATION, "").split(",")) {
        String[] parts = entry.split("=");
        if (parts.length == 2) {
          until.put(parts[0], Instant.parse(parts[1]));
        }
      }
      String text = stored.files().getOrDefault(ObjectNames.CA_KEY, "");
      return new TrustBundle(Pem.certificates(ObjectNames.CA_KEY, text), until);
    } catch (CertificateProblem | DateTimeParseException _) {
      return EMPTY; // the next reconciliation writes it again
    }
  }

  /** The bundle once these CAs are the current ones. */
  TrustBundle withCurrent(List<X509Certificate> current, Instant now) {
    List<X509Certificate> all = new ArrayList<>(current);
    SortedMap<String, Instant> until = new TreeMap<>();
    Instant tomorrow = now.plus(OVERLAP).truncatedTo(ChronoUnit.SECONDS);
    for (X509Certificate ca : cas) {
      Instant end = formerUntil.getOrDefault(fingerprint(ca), tomorrow);
      if (!all.contains(ca) && end.isAfter(now) && until.size() < FORMER_MAX) {
        all.add(ca);
        until.put(fingerprint(ca), end);
      }
    }
    return new TrustBundle(all, until);
  }

  Map<String, String> files() {
    return Map.of(ObjectNames.CA_KEY, Pem.text(cas));
  }

  Map<String, String> annotations() {
    return Map.of(
        ANNOTATION,
        formerUntil.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .collect(Collectors.joining(",")));
  }

  static String fingerprint(X509Certificate certificate) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(PemFile.der(certificate)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
