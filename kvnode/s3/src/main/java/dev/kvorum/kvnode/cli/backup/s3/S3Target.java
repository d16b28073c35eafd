package dev.kvorum.kvnode.cli.backup.s3;

import dev.kvorum.kvnode.cli.backup.BackupTarget;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The objects below a prefix of a bucket. Each file is one PUT, so a repeat after a lost answer
 * writes the same object again. The SDK repeats requests.
 */
record S3Target(S3Client client, String bucket, String prefix) implements BackupTarget {

  private static final int NOT_FOUND = 404;

  /**
   * A bucket with Object Lock needs a checksum, and Content-MD5 is the one that all stores know.
   */
  @Override
  public void put(String path, byte[] content) throws IOException {
    call(
        "writing " + path,
        () ->
            client.putObject(
                request ->
                    request
                        .bucket(bucket)
                        .key(prefix + path)
                        .contentMD5(Md5Utils.md5AsBase64(content)),
                RequestBody.fromContentProvider(
                    () -> new ByteArrayInputStream(content),
                    content.length,
                    "application/octet-stream")));
  }

  @Override
  public Optional<byte[]> get(String path) throws IOException {
    return callIfFound(
        "reading " + path,
        () ->
            client.getObject(
                request -> request.bucket(bucket).key(prefix + path), S3Target::whole));
  }

  /**
   * A connection that breaks may look like the end of the body. That is no damage: the SDK asks
   * again.
   */
  private static byte[] whole(GetObjectResponse response, InputStream body) {
    try {
      byte[] bytes = body.readAllBytes();
      if (response.contentLength() != null && bytes.length != response.contentLength()) {
        throw new EOFException("the answer ended after " + bytes.length + " bytes");
      }
      return bytes;
    } catch (IOException e) {
      throw RetryableException.create(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public List<String> list(String folder, String from, String to) throws IOException {
    return call(
        "listing",
        () ->
            client
                .listObjectsV2Paginator(
                    request ->
                        request
                            .bucket(bucket)
                            .prefix(prefix + folder)
                            .startAfter(from.isEmpty() ? null : prefix + folder + from))
                .stream()
                .flatMap(page -> checked(page).contents().stream())
                .map(object -> object.key().substring(prefix.length()))
                .takeWhile(path -> path.compareTo(folder + to) < 0)
                .toList());
  }

  @Override
  public List<String> folders(String folder) throws IOException {
    return call(
        "listing",
        () ->
            client
                .listObjectsV2Paginator(
                    request -> request.bucket(bucket).prefix(prefix + folder).delimiter("/"))
                .stream()
                .flatMap(page -> checked(page).commonPrefixes().stream())
                .map(below -> below.prefix().substring((prefix + folder).length()).replace("/", ""))
                .toList());
  }

  /** The SDK reads any XML as an empty listing, also a login page or a list of buckets. */
  private static ListObjectsV2Response checked(ListObjectsV2Response page) {
    if (page.contents().isEmpty()
        && page.name() == null
        && page.isTruncated() == null
        && page.keyCount() == null) {
      throw NonRetryableException.create(
          "the answer is no listing of a bucket; check AWS_ENDPOINT_URL, KV_S3_ADDRESSING_STYLE and the proxy");
    }
    return page;
  }

  /** For a missing object Amazon answers 204, and Google Cloud Storage 404. */
  @Override
  public void delete(String path) throws IOException {
    callIfFound(
        "deleting " + path,
        () -> client.deleteObject(request -> request.bucket(bucket).key(prefix + path)));
  }

  @Override
  public void close() {
    client.close();
  }

  private static <T> Optional<T> callIfFound(String action, Supplier<T> request)
      throws IOException {
    return call(
        action,
        () -> {
          try {
            return Optional.of(request.get());
          } catch (AwsServiceException e) {
            // The status decides, because NoSuchKey is in a body that may be cut off.
            if (e.statusCode() == NOT_FOUND && !(e instanceof NoSuchBucketException)) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  private static <T> T call(String action, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (AwsServiceException e) {
      AwsErrorDetails error = e.awsErrorDetails();
      String code =
          error == null || error.errorCode() == null
              ? ""
              : " " + error.errorCode() + ": " + error.errorMessage();
      throw new IOException(action + " failed with " + e.statusCode() + code, e);
    } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
      // A store that refuses a large object closes the connection, and its answer is lost.
      String hint =
          String.valueOf(e.getMessage()).contains("writing request body")
              ? "; is the store full, or over its quota?"
              : "";
      throw new IOException(action + " failed: " + e.getMessage() + hint, e);
    }
  }
}
