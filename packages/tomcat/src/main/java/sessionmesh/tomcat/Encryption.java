package sessionmesh.tomcat;

import java.util.List;
import java.util.function.Supplier;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.sidecar.ReportClient;
import sessionmesh.tomcat.internal.value.KeyDigests;

/**
 * Decides whether a Manager encrypts. Without the option {@code sealed}, a key does so unless
 * another Tomcat of the application lacks it, as while a rolling restart adds the key. Once all
 * have had the key, no later report turns the encryption off. Thread-safe.
 */
final class Encryption {
  private final List<String> keys;
  private final String application;
  private final Supplier<ReportClient> clients;
  private final Warnings warnings;
  private volatile boolean isOn;
  private volatile boolean isSettled;

  /** {@code sealed} is null if the option is not set. */
  Encryption(
      Boolean sealed,
      List<String> keys,
      String application,
      Supplier<ReportClient> clients,
      Warnings warnings) {
    this.keys = keys;
    this.application = application;
    this.clients = clients;
    this.warnings = warnings;
    isOn = sealed == null ? !keys.isEmpty() : sealed;
    isSettled = sealed != null || keys.isEmpty();
  }

  boolean isOn() {
    return isOn;
  }

  /** Asks the sidecar, unless the answer is final. Without an answer, nothing changes. */
  void review() {
    if (isSettled) return;
    try (ReportClient client = clients.get()) {
      client.isKeyShared(KeyDigests.textOf(keys)).ifPresent(this::onAnswer);
    }
  }

  private synchronized void onAnswer(boolean isShared) {
    if (isSettled) return;
    isOn = isShared;
    isSettled = isShared;
    if (!isShared) warnings.warnOnce(Problem.SM_TOMCAT_KEY_NOT_SHARED, application);
  }
}
