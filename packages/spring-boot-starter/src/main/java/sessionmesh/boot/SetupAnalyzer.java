package sessionmesh.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Prints the remedy at the end of a failed start's log, instead of deep in a stack trace. */
final class SetupAnalyzer extends AbstractFailureAnalyzer<SetupAnalyzer.SetupException> {
  /** Thrown if the Manager cannot be created from the application's configuration. */
  static final class SetupException extends RuntimeException {
    SetupException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  @Override
  protected FailureAnalysis analyze(Throwable failure, SetupException cause) {
    return new FailureAnalysis(cause.getMessage(), null, cause);
  }
}
