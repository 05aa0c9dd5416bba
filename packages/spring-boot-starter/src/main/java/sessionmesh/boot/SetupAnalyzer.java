package sessionmesh.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Ends a failed start's log with the remedy, which would otherwise be deep in a stack trace. */
final class SetupAnalyzer extends AbstractFailureAnalyzer<SetupAnalyzer.SetupException> {
  /** The Manager cannot be made. */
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
