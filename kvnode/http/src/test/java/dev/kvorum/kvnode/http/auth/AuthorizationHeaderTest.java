package dev.kvorum.kvnode.http.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.access.Token;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AuthorizationHeaderTest {

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void thePasswordIsTheTokenWhateverTheName() {
    for (int i = 0; i < 1000; i++) {
      String token = Token.generate(random).text();
      String pair = anyText().replace(":", "") + ":" + token + oneOf("", "\n", "\r\n");
      String header =
          oneOf("Basic ", "basic ", "BASIC  ") + base64(pair).replace("=", oneOf("=", ""));
      assertEquals(Optional.of(token), AuthorizationHeader.token(header), header);
    }
  }

  @Test
  void otherCredentialsHaveNoToken() {
    for (int i = 0; i < 1000; i++) {
      String token = Token.generate(random).text();
      String good = base64("app:" + token);
      for (String header :
          List.of(
              anyText(),
              "Basic " + anyText(),
              "Basic " + base64(anyText() + ":" + anyText()),
              "Basic " + base64(token + oneOf("", ":", ":x")),
              "Basic " + good + ",Basic " + good,
              oneOf("", "Basic", "Digest ") + good)) {
        assertEquals(Optional.empty(), AuthorizationHeader.token(header), header);
      }
    }
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(ISO_8859_1));
  }

  private String anyText() {
    byte[] bytes = new byte[random.nextInt(40)];
    random.nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  private String oneOf(String... texts) {
    return texts[random.nextInt(texts.length)];
  }
}
