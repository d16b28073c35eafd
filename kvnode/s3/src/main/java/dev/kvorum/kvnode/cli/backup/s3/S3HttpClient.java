package dev.kvorum.kvnode.cli.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.URI;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * Sends the requests for S3 and STS, with the CAs and the proxy that the environment names. A
 * refused certificate or proxy password fails at once, because no retry would help.
 */
final class S3HttpClient implements SdkHttpClient {

  private record Route(String scheme, Optional<ForwardProxy> proxy) {}

  private final S3Variables variables;
  private final UploadWatch uploads;
  private final CaBundle caBundle;
  private final Map<Route, SdkHttpClient> clients = new ConcurrentHashMap<>();

  S3HttpClient(S3Variables variables, UploadWatch uploads) {
    this.uploads = uploads;
    this.variables = variables;
    this.caBundle = CaBundle.of(variables);
    // By default the JDK refuses Basic authentication for tunnels. It reads this property once.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    System.getProperties().putIfAbsent("http.maxConnections", "64"); // idle ones that it keeps
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    URI target = request.httpRequest().getUri();
    Optional<ForwardProxy> proxy = proxy(target);
    SdkHttpClient client =
        clients.computeIfAbsent(new Route(target.getScheme(), proxy), this::client);
    ExecutableHttpRequest prepared =
        request.httpRequest().method() == SdkHttpMethod.PUT
            ? uploads.prepare(client, request)
            : client.prepareRequest(request);
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        proxy
            .filter(each -> !each.user().isEmpty())
            .ifPresent(each -> Authenticator.setDefault(each.authenticator()));
        try {
          HttpExecuteResponse response = prepared.call();
          if (response.httpResponse().statusCode() == HttpURLConnection.HTTP_PROXY_AUTH) {
            prepared.abort();
            throw passwordRefused(target, proxy);
          }
          return request.httpRequest().rawQueryParameters().containsKey("list-type")
              ? readWhole(response)
              : response;
        } catch (IOException e) {
          failIfPermanent(e, target, proxy);
          throw proxy.isEmpty()
              ? e
              : new IOException(
                  e.getMessage() + ", via " + proxy.get() + ForwardProxy.bypassAdvice(target), e);
        }
      }

      @Override
      public void abort() {
        prepared.abort();
      }
    };
  }

  /**
   * The SDK repeats a request after an IOException, but not for XML that a broken connection has
   * cut off.
   */
  private static HttpExecuteResponse readWhole(HttpExecuteResponse response) throws IOException {
    if (response.responseBody().isEmpty()) {
      return response;
    }
    try (InputStream body = response.responseBody().get()) {
      byte[] bytes = body.readAllBytes();
      if (response
          .httpResponse()
          .firstMatchingHeader("Content-Length")
          .filter(length -> !length.equals(Integer.toString(bytes.length)))
          .isPresent()) {
        throw new EOFException("the answer ended after " + bytes.length + " bytes");
      }
      return HttpExecuteResponse.builder()
          .response(response.httpResponse())
          .responseBody(AbortableInputStream.create(new ByteArrayInputStream(bytes)))
          .build();
    }
  }

  /** A proxy in the JVM's options wins. The SDK and the JDK apply that one themselves. */
  private Optional<ForwardProxy> proxy(URI target) {
    return Stream.of("http", target.getScheme())
            .anyMatch(scheme -> System.getProperty(scheme + ".proxyHost") != null)
        ? Optional.empty()
        : ForwardProxy.of(target, variables);
  }

  private SdkHttpClient client(Route route) {
    ProxyConfiguration.Builder options =
        ProxyConfiguration.builder().useEnvironmentVariablesValues(false);
    if (route.proxy().isPresent()) {
      ForwardProxy proxy = route.proxy().get();
      options.endpoint(proxy.url());
      if (route.scheme().equals("http")) { // the JDK can't repeat a PUT after a challenge
        options.username(proxy.user()).password(proxy.password());
      }
    }
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(Duration.ofSeconds(10))
        .socketTimeout(UploadWatch.STALL_MAX.plusSeconds(5)) // so that the watch reports first
        .tlsTrustManagersProvider(caBundle::trustManagers)
        .proxyConfiguration(options.build())
        .build();
  }

  /** The exceptions have no cause: the SDK retries all that an IOException has caused. */
  private void failIfPermanent(IOException e, URI target, Optional<ForwardProxy> proxy) {
    String certificate = "the certificate of " + target.getAuthority();
    if (hasCause(e, CertPathBuilderException.class)) {
      throw NonRetryableException.create(
          certificate + " is from an unknown CA; " + caBundle.advice());
    }
    if (hasCause(e, CertificateException.class)) {
      throw NonRetryableException.create(certificate + " is refused: " + e.getMessage());
    }
    if (String.valueOf(e.getMessage()).matches(".*Proxy returns \"\\S+ 407.*")) {
      throw passwordRefused(target, proxy);
    }
  }

  private static NonRetryableException passwordRefused(URI target, Optional<ForwardProxy> proxy) {
    return NonRetryableException.create(
        proxy.map(ForwardProxy::toString).orElse("the proxy")
            + " answers 407; it needs a valid password, as in http://user:password@host:port"
            + (proxy.isEmpty() ? "" : ForwardProxy.bypassAdvice(target)));
  }

  private static boolean hasCause(@Nullable Throwable e, Class<? extends Throwable> kind) {
    return e != null && (kind.isInstance(e) || hasCause(e.getCause(), kind));
  }

  @Override
  public void close() {
    clients.values().forEach(SdkHttpClient::close);
  }
}
