package dev.kvorum.client.call;

import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.tls.ClientTls;
import dev.kvorum.client.tls.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Loads the credentials that variables name or hold, for {@code kv} and for the library alike. A
 * file takes precedence over a variable with the same content, because it can change.
 *
 * @param variables by their names in the environment; blank ones count as unset
 */
public record CredentialFiles(Map<String, String> variables) {
  public static final String CA = "KVORUM_CA";
  public static final String CA_PEM = "KVORUM_CA_PEM";
  public static final String CERT = "KVORUM_CERT";
  public static final String KEY = "KVORUM_KEY";
  public static final String TLS_NAME = "KVORUM_TLS_NAME";
  public static final String TOKEN = "KVORUM_TOKEN";
  public static final String TOKEN_FILE = "KVORUM_TOKEN_FILE";

  private static final String TOKEN_PREFIX = "kvt_";
  private static final int TOKEN_CHARS = 90;
  private static final int CRC_CHARS = 8;
  private static final int TOKEN_FILE_BYTES_MAX = 4 << 10;

  /**
   * Reads a list of endpoints. One without a scheme speaks TLS if any setting for TLS is given.
   * Otherwise its token would travel in the clear, although the user has named a CA.
   */
  public List<Endpoint> endpoints(String urls) {
    boolean wantsTls =
        Stream.of(CA, CA_PEM, CERT, KEY, TLS_NAME).anyMatch(name -> value(name).isPresent());
    return Endpoint.parseList(urls, wantsTls ? "https" : "http");
  }

  /**
   * The files of TLS are read only if an endpoint needs them.
   *
   * @param interval after which a use of a credential reads its files again
   * @param warnings is told if a file becomes unusable later
   * @throws CredentialException if a file is unusable now
   */
  public Credentials load(List<Endpoint> endpoints, Duration interval, Consumer<String> warnings) {
    Optional<Supplier<ClientTls>> tls = Optional.empty();
    for (Endpoint endpoint : endpoints) {
      if (endpoint.isSecure() && tls.isEmpty()) {
        tls =
            Optional.of(
                ReloadingCredential.load(files(CA, CERT, KEY), this::tls, interval, warnings));
      }
    }
    if (value(TOKEN_FILE).isPresent()) {
      return new Credentials(
          tls,
          Optional.of(
              ReloadingCredential.load(files(TOKEN_FILE), this::token, interval, warnings)));
    }
    // Generated clients need some text in this variable even for a cluster without authentication.
    Optional<String> given = value(TOKEN).filter(text -> text.contains(TOKEN_PREFIX));
    return new Credentials(tls, given.map(text -> tokenIn(text, TOKEN)).map(token -> () -> token));
  }

  private List<Path> files(String... names) {
    List<Path> files = new ArrayList<>();
    for (String name : names) {
      if (value(name).isPresent()) {
        files.add(Path.of(value(name).get()));
      }
    }
    return files;
  }

  private ClientTls tls() {
    if (value(CERT).isPresent() != value(KEY).isPresent()) {
      throw new CredentialException(
          "only one of " + CERT + " and " + KEY + " is set", "Set both, or neither.");
    }
    try {
      return new ClientTls(
          cas(),
          value(CERT)
              .map(
                  cert ->
                      new ClientTls.KeyPairFiles(Path.of(cert), Path.of(value(KEY).orElseThrow()))),
          value(TLS_NAME));
    } catch (IOException e) {
      throw new CredentialException(
          String.valueOf(e.getMessage()), "See %s, %s and %s.".formatted(CA, CERT, KEY));
    }
  }

  private Optional<PemFile> cas() throws IOException {
    return value(CA).isPresent()
        ? Optional.of(PemFile.read(Path.of(value(CA).get())))
        : value(CA_PEM).map(text -> new PemFile(Path.of(CA_PEM), text));
  }

  private String token() {
    String file = value(TOKEN_FILE).orElseThrow();
    if (file.startsWith(TOKEN_PREFIX) && !Files.exists(Path.of(file))) {
      throw new CredentialException(
          TOKEN_FILE + " holds a token",
          "Write the token into a file, and name that file. Or set " + TOKEN + ".");
    }
    return tokenIn(read(file).replace("\0", ""), "%s (%s)".formatted(file, TOKEN_FILE));
  }

  private static String tokenIn(String text, String source) {
    // A byte order mark, a line end or the name of the header may stand around the token.
    String token = text.substring(Math.max(0, text.indexOf(TOKEN_PREFIX))).strip();
    if (!isWhole(token)) {
      throw new CredentialException(
          source + " has no whole token",
          "A token begins with kvt_ and has 90 characters; 'kv tokens create' makes one.");
    }
    return token;
  }

  /** A token ends with the CRC-32 of what precedes it. */
  private static boolean isWhole(String token) {
    if (token.length() != TOKEN_CHARS || !token.startsWith(TOKEN_PREFIX)) {
      return false;
    }
    var crc = new CRC32();
    crc.update(token.getBytes(StandardCharsets.ISO_8859_1), 0, TOKEN_CHARS - CRC_CHARS);
    return token.endsWith(HexFormat.of().toHexDigits((int) crc.getValue()));
  }

  private static String read(String file) {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return new String(in.readNBytes(TOKEN_FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new CredentialException(
          "%s (%s) %s"
              .formatted(
                  file.replaceAll("(kvt_[0-9a-f]{12}_)\\w+", "$1***"),
                  TOKEN_FILE,
                  e instanceof NoSuchFileException ? "does not exist" : "can't be read"),
          "");
    }
  }

  private Optional<String> value(String name) {
    String text = variables.get(name);
    return text == null || text.isBlank() ? Optional.empty() : Optional.of(text);
  }
}
