package dev.kvorum.kvnode.cli.backup.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Reports and ends an upload that makes no progress, so that the SDK tries it on a new connection.
 * The timeout of a socket doesn't do that, because it applies only to reads.
 *
 * @param stallMax for how long the store may neither take a byte nor answer
 */
record UploadWatch(Duration stallMax, Consumer<String> warn) {

  static final Duration STALL_MAX = Duration.ofSeconds(60);

  /**
   * The upload runs on a virtual thread, whose socket an interrupt closes. Closing the connection
   * from outside would hang with TLS, because the last message waits for the blocked write.
   */
  ExecutableHttpRequest prepare(SdkHttpClient client, HttpExecuteRequest request) {
    var progressNanos = new AtomicLong(System.nanoTime());
    ContentStreamProvider body = request.contentStreamProvider().orElseThrow();
    ExecutableHttpRequest prepared =
        client.prepareRequest(
            HttpExecuteRequest.builder()
                .request(request.httpRequest())
                .contentStreamProvider(() -> new WatchedBody(body.newStream(), progressNanos))
                .build());
    var upload = new FutureTask<>(prepared);
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        Thread.ofVirtual().name("kv-upload").start(upload);
        return finish(upload, progressNanos, request.httpRequest().encodedPath());
      }

      @Override
      public void abort() {
        if (!upload.cancel(true) && !upload.isCancelled()) {
          prepared.abort(); // only the answer is left
        }
      }
    };
  }

  private HttpExecuteResponse finish(
      FutureTask<HttpExecuteResponse> upload, AtomicLong progressNanos, String path)
      throws IOException {
    try {
      return await(upload, progressNanos);
    } catch (TimeoutException e) {
      String stall =
          "has stalled: the store has neither taken data nor answered for %d s"
              .formatted(stallMax.toSeconds());
      warn.accept("the upload of %s %s".formatted(path, stall));
      throw new IOException("the upload " + stall + "; check the store and the network to it", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the upload was interrupted");
    } catch (CancellationException e) {
      throw new IOException("the upload was aborted", e);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    } finally {
      upload.cancel(true);
    }
  }

  private HttpExecuteResponse await(
      FutureTask<HttpExecuteResponse> upload, AtomicLong progressNanos)
      throws ExecutionException, InterruptedException, TimeoutException {
    while (true) {
      long seenNanos = progressNanos.get();
      try {
        return upload.get(seenNanos + stallMax.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (progressNanos.get() == seenNanos) {
          throw e;
        }
      }
    }
  }

  /** The connection asks for more bytes only after the socket has taken the former ones. */
  private static final class WatchedBody extends FilterInputStream {
    private final AtomicLong progressNanos;

    WatchedBody(InputStream body, AtomicLong progressNanos) {
      super(body);
      this.progressNanos = progressNanos;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      progressNanos.set(System.nanoTime());
      return super.read(bytes, offset, length);
    }
  }
}
