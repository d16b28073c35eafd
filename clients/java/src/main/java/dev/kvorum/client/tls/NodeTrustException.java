package dev.kvorum.client.tls;

import java.security.cert.CertificateException;

/** A certificate is not that of a node. */
public final class NodeTrustException extends CertificateException {

  private static final long serialVersionUID = 1;

  /** The rule that the certificate breaks, for a caller that words its own message. */
  public enum Rule {
    TRUSTED_CA,
    CLUSTER_NAME,
    BOTH_USAGES
  }

  private final Rule rule;

  NodeTrustException(Rule rule, String message) {
    super(message);
    this.rule = rule;
  }

  NodeTrustException(Rule rule, String message, Throwable cause) {
    super(message, cause);
    this.rule = rule;
  }

  public Rule rule() {
    return rule;
  }
}
