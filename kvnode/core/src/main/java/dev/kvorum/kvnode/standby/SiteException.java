package dev.kvorum.kvnode.standby;

/** A step of the copier has failed, and may succeed later. */
public class SiteException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SiteException(String message) {
    super(message);
  }

  public SiteException(String message, Throwable cause) {
    super(message, cause);
  }

  /** The history of the source lacks changes that a page is to have. */
  public static final class HistoryGone extends SiteException {
    private static final long serialVersionUID = 1;

    public HistoryGone() {
      super(
          "the source's history no longer has all changes since the last round. It was too short or turned off, or the source has lost data");
    }
  }
}
