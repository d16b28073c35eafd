package dev.kvorum.kvnode.cli.backup.s3;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** The encryption that each upload asks the store for. Reading needs no such request. */
final class ServerSideEncryption {

  private static final String KIND = "KV_S3_SERVER_SIDE_ENCRYPTION";
  private static final String KEY = "KV_S3_KMS_KEY_ID";

  private final Optional<String> kind;
  private final Optional<String> keyId;
  private final Consumer<String> warn;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * @throws IllegalArgumentException if the variables can't be used
   */
  ServerSideEncryption(S3Variables variables, Consumer<String> warn) {
    this.kind = variables.first(KIND);
    this.keyId = variables.first(KEY);
    this.warn = warn;
    if (kind.isPresent() && !kind.get().matches("AES256|aws:kms|aws:kms:dsse")) {
      throw new IllegalArgumentException(
          "%s is '%s', and must be AES256, aws:kms or aws:kms:dsse".formatted(KIND, kind.get()));
    }
    if (keyId.isPresent() && !kind.orElse("").startsWith("aws:kms")) {
      throw new IllegalArgumentException(
          "%s is set, so %s must be aws:kms or aws:kms:dsse".formatted(KEY, KIND));
    }
  }

  void addTo(PutObjectRequest.Builder request) {
    kind.ifPresent(request::serverSideEncryption);
    keyId.ifPresent(request::ssekmsKeyId);
  }

  /** Some stores ignore the request. That is only a warning, as they may encrypt all objects. */
  void check(PutObjectResponse response) {
    if (kind.isPresent()
        && !kind.get().equals(response.serverSideEncryptionAsString())
        && !hasWarned.getAndSet(true)) {
      warn.accept(
          "the store doesn't confirm %s=%s, and may have ignored it".formatted(KIND, kind.get()));
    }
  }

  /** For an upload that was denied. A store doesn't say which rule of its policy has denied it. */
  String advice() {
    return kind.isEmpty()
        ? "if the bucket's policy demands server-side encryption, set " + KIND
        : "check that the bucket's policy allows %s and %s, and that this user may use the key"
            .formatted(KIND, KEY);
  }
}
