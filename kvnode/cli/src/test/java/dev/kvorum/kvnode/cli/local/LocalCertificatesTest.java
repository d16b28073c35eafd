package dev.kvorum.kvnode.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.PemFile;
import dev.kvorum.client.tls.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalCertificatesTest {

  @Test
  @Tag("gate")
  void nodesAcceptTheCertificateAtOnceAndNoKeyOfTheCaStays(@TempDir Path folder) throws Exception {
    var files = new LocalCertificates(folder);
    assertTrue(files.areNeeded());
    files.create();
    assertFalse(files.areNeeded());

    var identity = TlsIdentity.of(PemFile.read(files.certificate()), PemFile.read(files.key()));
    new NodeTrust(PemFile.read(files.ca()).certificates(), LocalCertificates.NAME)
        .checkValid(identity.chain(), Instant.now());
    try (var left = Files.list(folder)) {
      assertEquals(List.of(files.ca(), files.certificate(), files.key()), left.sorted().toList());
    }

    for (Path file : List.of(files.ca(), files.certificate(), files.key())) {
      String pem = Files.readString(file);
      Files.writeString(file, "");
      assertTrue(files.areNeeded(), file + " is empty");
      Files.writeString(file, pem);
    }
  }
}
