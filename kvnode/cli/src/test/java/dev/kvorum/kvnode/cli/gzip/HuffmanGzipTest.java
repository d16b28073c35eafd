package dev.kvorum.kvnode.cli.gzip;

import static dev.kvorum.kvnode.cli.gzip.HuffmanGzip.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HuffmanGzipTest {

  /** A kind of text, and the size in percent that it packs to. */
  enum Text {
    ONE_BYTE(13),
    TWO_BYTES(20),
    BASE64(76),
    ANY_BYTES(101),
    EACH_HALF_AS_OFTEN(26),
    /** The bytes that are counted are unlike all others, so these get the longest codes. */
    MISLEADING(180);

    private final int percentMax;

    Text(int percentMax) {
      this.percentMax = percentMax;
    }

    byte[] of(int length, SplittableRandom random) {
      byte[] text = new byte[length];
      for (int i = 0; i < length; i++) {
        text[i] =
            (byte)
                switch (this) {
                  case ONE_BYTE -> 0xff;
                  case TWO_BYTES -> random.nextInt(2);
                  case BASE64 -> '0' + random.nextInt(64);
                  case ANY_BYTES -> random.nextInt(256);
                  case EACH_HALF_AS_OFTEN -> Integer.numberOfTrailingZeros(random.nextInt());
                  case MISLEADING -> i % BLOCK_BYTES % 13 == 0 ? 0 : random.nextInt(100, 256);
                };
      }
      return text;
    }
  }

  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @EnumSource
  void theJdkUnpacksTextsOfAllLengths(Text kind) throws IOException {
    int[] lengths =
        IntStream.concat(
                IntStream.concat(IntStream.range(0, 40), random.ints(40, 40, 100_000)),
                IntStream.of(1, 2)
                    .flatMap(n -> IntStream.range(-3, 4).map(i -> n * BLOCK_BYTES + i)))
            .toArray();
    for (int length : lengths) {
      byte[] text = kind.of(length, random);
      try (var in = new GZIPInputStream(new ByteArrayInputStream(pack(text)))) {
        assertArrayEquals(text, in.readAllBytes(), length + " bytes");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void theProgramGzipUnpacksIt(Text kind, @TempDir Path folder) throws Exception {
    byte[] text = kind.of(3 * BLOCK_BYTES + 5, random);
    Path file = Files.write(folder.resolve("text.gz"), pack(text));

    Process gzip = new ProcessBuilder("gzip", "-dc", file.toString()).start();

    assertArrayEquals(text, gzip.getInputStream().readAllBytes());
    assertEquals(0, gzip.waitFor());
    long percent = 100 * Files.size(file) / text.length;
    assertTrue(percent <= kind.percentMax, percent + " %");
  }

  /** Writes pieces of any size. */
  private byte[] pack(byte[] text) throws IOException {
    var packed = new ByteArrayOutputStream();
    try (var gzip = new HuffmanGzip(packed)) {
      for (int at = 0; at < text.length; ) {
        gzip.write(text[at++]);
        int length = random.nextInt(text.length - at + 1);
        gzip.write(text, at, length);
        at += length;
      }
    }
    return packed.toByteArray();
  }
}
