package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/** Where backups are stored, and what a pod needs to get there. Absent members are null. */
@ValidationRule(
    value = "has(self.url) != has(self.claimName)",
    message = "backups need either a url, as s3://bucket/prefix, or a claimName")
@ValidationRule(
    value = "!has(self.url) || self.url.matches('^s3://.+')",
    message = "url must be like s3://bucket/prefix; for a volume, set claimName instead")
@ValidationRule(
    value = "!has(self.serverSideEncryption) || has(self.url)",
    message = "serverSideEncryption is for a bucket, and needs a url")
@ValidationRule(
    value =
        "!has(self.kmsKeyId) || has(self.serverSideEncryption) && self.serverSideEncryption != 'AES256'",
    message = "kmsKeyId needs serverSideEncryption aws:kms or aws:kms:dsse")
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupLocation(
    @JsonPropertyDescription("A bucket that exists, as s3://bucket/prefix.") @Size(max = 1024)
        String url,
    @JsonPropertyDescription(
            "In place of url: a PersistentVolumeClaim in this namespace, whose folder backups has"
                + " them. The operator never creates or deletes it.")
        @Size(max = 253)
        @Pattern(BackupLocation.NAME)
        String claimName,
    @JsonPropertyDescription(
            "A Secret whose keys become environment variables: those for S3, such as"
                + " AWS_ACCESS_KEY_ID, and KV_BACKUP_KEY for encryption.")
        @Size(max = 253)
        @Pattern(BackupLocation.NAME)
        String secretName,
    @JsonPropertyDescription("For a store with a private CA: a ConfigMap that has it as ca.crt.")
        @Size(max = 253)
        @Pattern(BackupLocation.NAME)
        String caConfigMap,
    @JsonPropertyDescription(
            "In place of access keys: a ServiceAccount with an IAM role, by IRSA or EKS Pod"
                + " Identity.")
        @Size(max = 253)
        @Pattern(BackupLocation.NAME)
        String serviceAccountName,
    @JsonPropertyDescription(
            "The encryption that each upload asks the store for: AES256, aws:kms or aws:kms:dsse. Without: the bucket's default.")
        @Size(max = 12)
        @Pattern("^(AES256|aws:kms|aws:kms:dsse)$")
        String serverSideEncryption,
    @JsonPropertyDescription(
            "For aws:kms and aws:kms:dsse: the id, alias or ARN of the key. Without: the store's own key.")
        @Size(max = 2048)
        @Pattern("^[-A-Za-z0-9:/_.]+$")
        String kmsKeyId) {

  /** For the pod of a Job that touches no backups. */
  public static final BackupLocation NONE =
      new BackupLocation(null, null, null, null, null, null, null);

  static final String NAME = "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$";
}
