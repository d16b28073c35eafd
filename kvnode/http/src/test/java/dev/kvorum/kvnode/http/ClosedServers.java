package dev.kvorum.kvnode.http;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.tls.ClientTls;
import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.common.HttpTracing;
import dev.kvorum.kvnode.meta.UserCommand;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TestCa;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/** All four HTTP ports, with a fake store and a fake cluster that has users. */
public final class ClosedServers implements AutoCloseable {

  public static final TestCa CA = new TestCa("cluster");

  public final TestServers ports;
  public final KeyFiles files;
  final ByteArrayOutputStream writeLog = new ByteArrayOutputStream();
  private final Path folder;

  public ClosedServers(Path folder, AccessMode mode) throws IOException {
    this(folder, mode, false, HttpLimits.DEFAULT);
  }

  ClosedServers(Path folder, AccessMode mode, boolean clientsNeedTls, HttpLimits limits)
      throws IOException {
    this.folder = folder;
    files = CA.write(folder, CA.issue());
    LiveTls tls = TestCa.live(TlsSettings.Mode.REQUIRED, files, InstantSource.system());
    var security =
        new HttpSecurity(Optional.of(new HttpSecurity.TlsPorts(tls, 0, 0, clientsNeedTls)), mode);
    HttpOptions options = HttpOptions.onAnyPort().with(security).with(limits);
    HttpTracing none = options.tracing();
    ports =
        new TestServers(
            options.with(
                new HttpTracing(none.slowRequest(), none.events(), none.spans(), writeLog)));
    ports.cluster.date = System::currentTimeMillis; // the certificates are of today
  }

  /** Makes a user, and returns its token. */
  public Token user(String name, AdminLevel admin, Grant... grants) {
    change(revision -> new UserCommand.PutUser(revision, name, List.of(grants), admin));
    return token(name, StoredToken.NEVER);
  }

  public Token token(String user, long expiresAtMillis) {
    Token token = Token.generate(new SplittableRandom());
    var stored = new StoredToken(token.id(), token.sha256(), "", 0, expiresAtMillis);
    change(revision -> new UserCommand.AddToken(revision, user, stored));
    return token;
  }

  public void change(LongFunction<UserCommand> command) {
    ports.cluster.change(command.apply(ports.cluster.state().access().revision()));
  }

  public int clientTlsPort() {
    return ports.servers.clientTlsPort();
  }

  public int adminTlsPort() {
    return ports.servers.adminTlsPort();
  }

  /** Without a certificate of the client. */
  RawConnection connect(int tlsPort) throws IOException {
    return connect(tlsPort, Optional.empty());
  }

  public RawConnection connect(int tlsPort, TestCa.Issued own) throws IOException {
    KeyFiles presented = CA.write(folder.resolve("client"), own);
    return connect(
        tlsPort, Optional.of(new ClientTls.KeyPairFiles(presented.certificate(), presented.key())));
  }

  private RawConnection connect(int port, Optional<ClientTls.KeyPairFiles> own) throws IOException {
    var tls = new ClientTls(Optional.of(PemFile.read(files.ca())), own, Optional.empty());
    return new RawConnection(tls.connect(new Socket("127.0.0.1", port), "127.0.0.1"));
  }

  /** With the nodes' own certificate. */
  public Response administer(String head, String body) throws IOException {
    try (var connection = connect(adminTlsPort(), CA.issue())) {
      return connection.exchange(
          TestServers.versioned(head), body.getBytes(StandardCharsets.UTF_8));
    }
  }

  public static String bearer(Token token) {
    return "\r\nAuthorization: Bearer " + token.text();
  }

  @Override
  public void close() {
    ports.close();
  }
}
