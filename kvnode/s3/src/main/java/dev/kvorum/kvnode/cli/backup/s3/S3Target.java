package dev.kvorum.kvnode.cli.backup.s3;

import dev.kvorum.kvnode.cli.backup.ArchivedException;
import dev.kvorum.kvnode.cli.backup.BackupTarget;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ServiceClientConfiguration;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.StorageClass;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The objects below a prefix of a bucket. Each file is one PUT, so a repeat after a lost answer
 * writes the same object again. The SDK repeats requests.
 */
record S3Target(S3Client client, String bucket, String prefix, ServerSideEncryption encryption)
    implements BackupTarget {

  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final String WRITING = "writing ";

  /**
   * A bucket with Object Lock needs a checksum, and Content-MD5 is the one that all stores know.
   */
  @Override
  public void put(String path, byte[] content) throws IOException {
    PutObjectResponse response =
        call(
            WRITING + path,
            () ->
                client.putObject(
                    request ->
                        request
                            .bucket(bucket)
                            .key(prefix + path)
                            .contentMD5(Md5Utils.md5AsBase64(content))
                            .applyMutation(encryption::addTo),
                    RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(content),
                        content.length,
                        "application/octet-stream")));
    encryption.check(response);
  }

  @Override
  public Optional<byte[]> get(String path) throws IOException {
    try {
      return callIfFound(
          "reading " + path,
          () ->
              client.getObject(
                  request -> request.bucket(bucket).key(prefix + path), S3Target::whole));
    } catch (IOException e) {
      throw e.getCause() instanceof InvalidObjectStateException ? new ArchivedException(path) : e;
    }
  }

  /**
   * Doesn't read an object of the class Intelligent-Tiering. Each read would keep that object out
   * of the archive, while the store archives the other parts of its backup.
   *
   * <p>Of any other object it reads one byte, because the class doesn't tell: an archived object
   * may have a restored copy, and some stores serve their coldest class at once.
   */
  @Override
  public boolean isArchived(String path) throws IOException {
    return call(
        "reading " + path,
        () -> {
          try {
            HeadObjectResponse head =
                client.headObject(request -> request.bucket(bucket).key(prefix + path));
            if (head.storageClass() == StorageClass.INTELLIGENT_TIERING) {
              return head.archiveStatus() != null;
            }
            client.getObject(
                request -> request.bucket(bucket).key(prefix + path).range("bytes=0-0"),
                (_, body) -> body.read());
            return false;
          } catch (S3Exception e) {
            if (!List.of(FORBIDDEN, NOT_FOUND, RANGE_NOT_SATISFIABLE).contains(e.statusCode())) {
              throw e;
            }
            // Only a verification reports a part that is forbidden, missing or empty.
            return e instanceof InvalidObjectStateException;
          }
        });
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

  /**
   * Not every store sorts by key, and then {@code start-after} or an early end would hide
   * increments. No single answer shows whether a store sorts.
   */
  @Override
  public boolean listsWholeFolders() {
    return true;
  }

  @Override
  public List<String> list(String folder, String from, String to) throws IOException {
    List<String> all =
        call(
            "listing",
            () ->
                client
                    .listObjectsV2Paginator(
                        request -> request.bucket(bucket).prefix(prefix + folder))
                    .stream()
                    .flatMap(page -> checked(page).contents().stream())
                    .map(object -> object.key().substring(prefix.length()))
                    .toList());
    return BackupTarget.inRange(all, folder, from, to);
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

  /**
   * The SDK reads any XML as an empty listing, also a login page or a list of buckets. It also
   * takes a page without a token for the last one.
   */
  private static ListObjectsV2Response checked(ListObjectsV2Response page) {
    if (page.contents().isEmpty()
        && page.name() == null
        && page.isTruncated() == null
        && page.keyCount() == null) {
      throw NonRetryableException.create(
          "the answer is no listing of a bucket; check AWS_ENDPOINT_URL, KV_S3_ADDRESSING_STYLE and the proxy");
    }
    if (Boolean.TRUE.equals(page.isTruncated())
        && Objects.requireNonNullElse(page.nextContinuationToken(), "").isEmpty()) {
      throw NonRetryableException.create(
          "the store cuts the listing off, and gives no token for the rest; kv needs a store with ListObjectsV2");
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

  private <T> Optional<T> callIfFound(String action, Supplier<T> request) throws IOException {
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

  private <T> T call(String action, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (AwsServiceException e) {
      AwsErrorDetails error = e.awsErrorDetails();
      String code =
          error == null || error.errorCode() == null
              ? ""
              : " " + error.errorCode() + ": " + error.errorMessage();
      throw new IOException(
          action + " failed with " + e.statusCode() + code + advice(action, e), e);
    } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
      // A store that refuses a large object closes the connection, and its answer is lost.
      String hint =
          String.valueOf(e.getMessage()).contains("writing request body")
              ? "; is the store full, or over its quota?"
              : "";
      throw new IOException(action + " failed: " + e.getMessage() + hint, e);
    }
  }

  private String advice(String action, AwsServiceException refusal) {
    if (refusal.statusCode() == FORBIDDEN) {
      boolean isDenied = "AccessDenied".equals(refusal.awsErrorDetails().errorCode());
      return isDenied && action.startsWith(WRITING) ? "; " + encryption.advice() : "";
    }
    S3ServiceClientConfiguration settings = client.serviceClientConfiguration();
    return refusal
        .awsErrorDetails()
        .sdkHttpResponse()
        .firstMatchingHeader("x-amz-bucket-region")
        .filter(
            region -> refusal.statusCode() < FORBIDDEN && !region.equals(settings.region().id()))
        .map(
            region ->
                "; the bucket is in the region %s, not in %s: set AWS_REGION=%1$s"
                        .formatted(region, settings.region())
                    + (settings.endpointOverride().isPresent()
                        ? ", and check AWS_ENDPOINT_URL"
                        : ""))
        .orElse("");
  }
}
