package dev.kvorum.kvnode.cli.backup.s3;

import dev.kvorum.kvnode.cli.backup.BackupTarget;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * Opens {@code s3://bucket/prefix} by the usual variables of AWS. It reads no profile, and never
 * asks the metadata service of the machine: a backup must not act as the machine that it runs on.
 */
public final class S3TargetProvider implements BackupTarget.Provider {

  private static final Pattern LOCATION =
      Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]*)(?:/+(.*?))?/*");
  private static final int ATTEMPTS = 9;

  /** All pauses together take about 40 s, in which a store can restart. */
  private static final BackoffStrategy PAUSES =
      BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(250), Duration.ofSeconds(20));

  /** For a store that is never silent for long, but too slow to finish a request. */
  private static final Duration ATTEMPT_MAX = Duration.ofMinutes(10);

  private final UploadWatch uploads;

  /** For {@link java.util.ServiceLoader}. */
  public S3TargetProvider() {
    this(new UploadWatch(UploadWatch.STALL_MAX, S3TargetProvider::warn));
  }

  S3TargetProvider(UploadWatch uploads) {
    this.uploads = uploads;
  }

  private static void warn(String text) {
    System.err.println("kv: " + text);
  }

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public BackupTarget open(String location, Map<String, String> environment) {
    Matcher parts = LOCATION.matcher(location);
    if (!parts.matches()) {
      throw new IllegalArgumentException("'s3://" + location + "' is not s3://bucket/prefix");
    }
    var variables = new S3Variables(environment);
    var encryption = new ServerSideEncryption(variables, S3TargetProvider::warn);
    Region region =
        Region.of(variables.first("AWS_REGION", "AWS_DEFAULT_REGION").orElse("us-east-1"));
    S3ClientBuilder builder =
        configured(S3Client.builder(), variables, region)
            .credentialsProvider(credentials(variables, region))
            // Other stores refuse the checksums that the SDK adds by default.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(options -> options.chunkedEncodingEnabled(false));
    Optional<URI> endpoint = endpoint(variables, "AWS_ENDPOINT_URL_S3");
    endpoint.ifPresent(builder::endpointOverride);
    builder.forcePathStyle(isPathStyle(variables, endpoint));
    String prefix = Objects.requireNonNullElse(parts.group(2), "");
    return new S3Target(
        builder.build(), parts.group(1), prefix.isEmpty() ? "" : prefix + "/", encryption);
  }

  private <B extends AwsClientBuilder<B, ?> & SdkSyncClientBuilder<B, ?>> B configured(
      B builder, S3Variables variables, Region region) {
    RetryStrategy retries =
        AwsRetryStrategy.standardRetryStrategy().toBuilder()
            .maxAttempts(ATTEMPTS)
            .backoffStrategy(PAUSES)
            .throttlingBackoffStrategy(PAUSES)
            .circuitBreakerEnabled(false)
            .build();
    return builder
        .region(region)
        .defaultsMode(DefaultsMode.STANDARD) // "auto" would ask the metadata service
        .httpClientBuilder(_ -> new S3HttpClient(variables, uploads))
        .overrideConfiguration(
            options ->
                options
                    .retryStrategy(retries)
                    .apiCallAttemptTimeout(ATTEMPT_MAX)
                    .defaultProfileFile(ProfileFile.aggregator().build()));
  }

  private AwsCredentialsProvider credentials(S3Variables variables, Region region) {
    Optional<String> id = variables.first("AWS_ACCESS_KEY_ID");
    Optional<String> secret = variables.first("AWS_SECRET_ACCESS_KEY");
    if (id.isPresent() && secret.isPresent()) {
      return StaticCredentialsProvider.create(
          variables
              .first("AWS_SESSION_TOKEN")
              .<AwsCredentials>map(
                  token -> AwsSessionCredentials.create(id.get(), secret.get(), token))
              .orElseGet(() -> AwsBasicCredentials.create(id.get(), secret.get())));
    }
    Optional<String> role = variables.first("AWS_ROLE_ARN");
    Optional<String> tokenFile = variables.first("AWS_WEB_IDENTITY_TOKEN_FILE");
    if (role.isPresent() && tokenFile.isPresent()) {
      return webIdentity(role.get(), Path.of(tokenFile.get()), variables, region);
    }
    return variables
        .first("AWS_CONTAINER_CREDENTIALS_FULL_URI")
        .map(S3TargetProvider::podIdentity)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "s3:// needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE, or AWS_CONTAINER_CREDENTIALS_FULL_URI"));
  }

  private AwsCredentialsProvider webIdentity(
      String role, Path tokenFile, S3Variables variables, Region region) {
    StsClientBuilder sts =
        configured(StsClient.builder(), variables, region)
            .credentialsProvider(AnonymousCredentialsProvider.create());
    endpoint(variables, "AWS_ENDPOINT_URL_STS").ifPresent(sts::endpointOverride);
    return StsWebIdentityTokenFileCredentialsProvider.builder()
        .stsClient(sts.build())
        .roleArn(role)
        .roleSessionName(variables.first("AWS_ROLE_SESSION_NAME").orElse("kvorum-backup"))
        .webIdentityTokenFile(tokenFile)
        .build();
  }

  /** The SDK reads the agent's URL and the token from the environment of the process itself. */
  private static AwsCredentialsProvider podIdentity(String url) {
    AwsCredentialsProvider agent = ContainerCredentialsProvider.builder().build();
    return () -> {
      try {
        return resolveWithStrippedToken(agent);
      } catch (SdkException e) {
        String reason =
            switch (Objects.requireNonNullElse(e.getCause(), e)) {
              case SdkServiceException refusal -> "it answers " + refusal.statusCode();
              // The JDK's message would show the token.
              case IllegalArgumentException _ ->
                  "the URL or the token has an invalid character, such as a line break";
              case Throwable other -> String.valueOf(other.getMessage());
            };
        throw NonRetryableException.create(
            "no credentials from AWS_CONTAINER_CREDENTIALS_FULL_URI, " + url + ": " + reason);
      }
    };
  }

  /**
   * The SDK would send the line break at the end of a token file, but prefers a system property to
   * the file. The file is read each time, because its token is rotated.
   */
  private static synchronized AwsCredentials resolveWithStrippedToken(
      AwsCredentialsProvider agent) {
    SdkSystemSetting token = SdkSystemSetting.AWS_CONTAINER_AUTHORIZATION_TOKEN;
    Optional<String> file =
        SdkSystemSetting.AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE.getStringValue();
    if (file.isEmpty() || token.getStringValue().isPresent()) {
      return agent.resolveCredentials();
    }
    try {
      System.setProperty(token.property(), Files.readString(Path.of(file.get())).strip());
      return agent.resolveCredentials();
    } catch (IOException | InvalidPathException _) {
      return agent.resolveCredentials(); // reports the file, unless it has credentials left
    } finally {
      System.clearProperty(token.property());
    }
  }

  private static Optional<URI> endpoint(S3Variables variables, String ofService) {
    Optional<String> url = variables.first(ofService, "AWS_ENDPOINT_URL");
    if (url.filter(text -> !text.matches("https?://[^/\\s]+\\S*")).isPresent()) {
      throw new IllegalArgumentException(
          "the endpoint '" + url.get() + "' is not http://host:port or https://host");
    }
    return url.map(URI::create);
  }

  /** Other stores than Amazon's seldom have a DNS name for each bucket. */
  private static boolean isPathStyle(S3Variables variables, Optional<URI> endpoint) {
    String style =
        variables.first("KV_S3_ADDRESSING_STYLE").orElse(endpoint.isPresent() ? "path" : "virtual");
    if (!style.matches("path|virtual")) {
      throw new IllegalArgumentException(
          "KV_S3_ADDRESSING_STYLE is '" + style + "', and must be path or virtual");
    }
    return style.equals("path");
  }
}
