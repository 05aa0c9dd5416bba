package sessionmesh.tomcat.internal.evolution;

import java.io.InvalidClassException;
import java.util.Arrays;

/** Why a value cannot be deserialized, and how to fix that. Neither text contains session data. */
public final class ReadFailure {
  static final String KEEP_TYPE_REMEDY = "Keep the field's type, and add a field of another name";

  private static final String KEEP_CLASS_REMEDY =
      "Keep the class under this name until its sessions have ended";

  public final String reason;

  /** The advice for the developer, as a sentence without its full stop. */
  public final String remedy;

  /**
   * Whether the cause is a changed or missing class. Any other failure may occur only because the
   * application is not running.
   */
  public final boolean isCausedByClassChange;

  public ReadFailure(String reason, String remedy) {
    this(reason, remedy, false);
  }

  private ReadFailure(String reason, String remedy, boolean isCausedByClassChange) {
    this.reason = reason;
    this.remedy = remedy;
    this.isCausedByClassChange = isCausedByClassChange;
  }

  /** Explains an exception that deserialization has thrown. */
  public static ReadFailure of(Throwable error) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof ClassChange.IncompatibleChangeException) {
      return new ReadFailure(
          message, ((ClassChange.IncompatibleChangeException) error).remedy, true);
    }
    if (error instanceof ClassNotFoundException) {
      return new ReadFailure("the class " + message + " is missing", KEEP_CLASS_REMEDY, true);
    }
    for (Throwable earlier : error.getSuppressed()) {
      if (earlier instanceof ClassNotFoundException) return of(earlier);
    }
    if (error instanceof LinkageError) {
      return new ReadFailure(
          error + " in " + applicationMethodOf(error.getCause() == null ? error : error.getCause()),
          "Check the release's libraries, its static initializers, and the Java that it was built for",
          error.getCause() instanceof ClassNotFoundException);
    }
    StackTraceElement[] frames = error.getStackTrace();
    String throwingClass = frames.length == 0 ? "" : frames[0].getClassName();
    if (throwingClass.startsWith("sessionmesh.")) {
      return new ReadFailure(
          message, "Use the same jar, `allow` and `keyFile` for all releases and servers");
    }
    if (throwingClass.startsWith("java.io.Object") && error.getMessage() != null) {
      return ofJdkError(error, message);
    }
    // Omit the message of any other exception, because it may quote the value.
    return new ReadFailure(
        applicationMethodOf(error) + " throws " + error.getClass().getName(),
        "Make that code accept the values of the other release");
  }

  private static ReadFailure ofJdkError(Throwable error, String message) {
    if (message.startsWith("enum constant")) {
      return new ReadFailure(message, "Keep the constant until its sessions have ended", true);
    }
    if (message.startsWith("cannot assign"))
      return new ReadFailure(message, KEEP_TYPE_REMEDY, true);
    return new ReadFailure(
        message,
        "Keep the class as it was until its sessions have ended",
        error instanceof InvalidClassException && !message.startsWith("filter status"));
  }

  /** Returns the innermost application method in the stack trace, or "deserialization" if none. */
  private static String applicationMethodOf(Throwable error) {
    return Arrays.stream(error.getStackTrace())
        .map(frame -> frame.getClassName() + "." + frame.getMethodName())
        .filter(name -> !name.matches("(java|jdk|sun|org\\.apache\\.catalina)\\..*"))
        .findFirst()
        .filter(name -> !name.startsWith("sessionmesh."))
        .orElse("deserialization");
  }
}
