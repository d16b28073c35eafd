package dev.kvorum.client.call;

/** A token, a CA or a certificate can't be used. The message never has a secret. */
public final class CredentialException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final String summary;
  private final String advice;

  CredentialException(String summary, String advice) {
    super(advice.isEmpty() ? summary : summary + ". " + advice);
    this.summary = summary;
    this.advice = advice;
  }

  /** Without a period. */
  public String summary() {
    return summary;
  }

  /** Sentences, or empty. */
  public String advice() {
    return advice;
  }
}
