package sessionmesh.tomcat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.sidecar.ReportClient;
import sessionmesh.tomcat.internal.value.KeyDigests;

/**
 * Decides whether a Manager encrypts. Without the option {@code sealed}, a key does so unless
 * another Tomcat of the application lacks it, as while a rolling restart adds the key. Once all
 * have had the key for a while, no later report turns the encryption off. Thread-safe.
 */
final class Encryption {
  /** A sidecar or a Tomcat that has just started has no reports yet, which looks like agreement. */
  private static final long AGREEMENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final List<String> keys;
  private final String application;
  private final Supplier<ReportClient> clients;
  private final Warnings warnings;
  private volatile boolean isOn;
  private volatile boolean isSettled;

  /** Since when every answer has been yes; null if the last one was not. */
  private Long sharedSinceNanos;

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
      onAnswer(client.isKeyShared(KeyDigests.textOf(keys)));
    }
  }

  private synchronized void onAnswer(Optional<Boolean> isShared) {
    if (isSettled) return;
    if (!isShared.orElse(true)) {
      isOn = false;
      warnings.warnOnce(Problem.SM_TOMCAT_KEY_NOT_SHARED, application);
    }
    if (!isShared.orElse(false)) sharedSinceNanos = null;
    else if (sharedSinceNanos == null) sharedSinceNanos = System.nanoTime();
    isSettled = sharedSinceNanos != null && System.nanoTime() - sharedSinceNanos >= AGREEMENT_NANOS;
    if (isSettled) isOn = true;
  }
}
