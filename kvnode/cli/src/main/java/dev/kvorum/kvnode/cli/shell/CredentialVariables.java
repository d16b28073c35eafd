package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.tls.ClientTls;
import dev.kvorum.kvnode.access.Token;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the credentials that the environment names. No option takes a token: ps shows options. */
public record CredentialVariables(Map<String, String> environment) {

  public static final String CA = "KVORUM_CA";
  public static final String CERT = "KVORUM_CERT";
  public static final String KEY = "KVORUM_KEY";
  private static final String TLS_NAME = "KVORUM_TLS_NAME";
  private static final String TOKEN_FILE = "KVORUM_TOKEN_FILE";
  private static final int TOKEN_FILE_BYTES_MAX = 4 << 10;

  /** The same endpoints with the credentials. The files of TLS are read only if one needs them. */
  public List<Endpoint> applyTo(List<Endpoint> endpoints) {
    return applyTo(endpoints, System.err);
  }

  /**
   * @param err gets a warning if a file becomes unusable later
   */
  List<Endpoint> applyTo(List<Endpoint> endpoints, PrintStream err) {
    var credentials =
        new Credentials(
            endpoints.stream().anyMatch(Endpoint::isSecure)
                ? Optional.of(ReloadingCredential.load(files(CA, CERT, KEY), this::tls, err))
                : Optional.empty(),
            value(TOKEN_FILE)
                .map(file -> ReloadingCredential.load(files(TOKEN_FILE), () -> token(file), err)));
    return endpoints.stream().map(endpoint -> endpoint.with(credentials)).toList();
  }

  private List<Path> files(String... variables) {
    return Stream.of(variables).flatMap(name -> value(name).stream()).map(Path::of).toList();
  }

  private ClientTls tls() {
    if (value(CERT).isPresent() != value(KEY).isPresent()) {
      throw CommandFailedException.usage(
          "only one of " + CERT + " and " + KEY + " is set", "Set both, or neither.");
    }
    try {
      return new ClientTls(
          value(CA).map(Path::of),
          value(CERT)
              .map(
                  cert ->
                      new ClientTls.KeyPairFiles(Path.of(cert), Path.of(value(KEY).orElseThrow()))),
          value(TLS_NAME));
    } catch (IOException e) {
      throw CommandFailedException.usage(
          String.valueOf(e.getMessage()), "See %s, %s and %s.".formatted(CA, CERT, KEY));
    }
  }

  private static String token(String file) {
    if (file.startsWith(Token.PREFIX) && !Files.exists(Path.of(file))) {
      throw CommandFailedException.usage(
          TOKEN_FILE + " holds a token", "Write the token into a file, and name that file.");
    }
    // A byte order mark, a line end or the name of the header may stand around the token.
    String text = read(file).replace("\0", "");
    int from = Math.max(0, text.indexOf(Token.PREFIX));
    return Token.parse(text.substring(from).strip())
        .orElseThrow(
            () ->
                CommandFailedException.usage(
                    "%s (%s) has no whole token".formatted(file, TOKEN_FILE),
                    "A token begins with kvt_ and has 90 characters; 'kv tokens create' makes one."))
        .text();
  }

  private static String read(String file) {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return new String(in.readNBytes(TOKEN_FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw CommandFailedException.usage(
          "%s (%s) %s"
              .formatted(
                  Token.redact(file),
                  TOKEN_FILE,
                  e instanceof NoSuchFileException ? "does not exist" : "can't be read"),
          "");
    }
  }

  private Optional<String> value(String name) {
    return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
  }
}
