package sessionmesh.tomcat.internal.report;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.MeshUnavailableException;

/** Counts saves, outages and lost changes, and applies {@code onError} to a failed save. */
public final class SidecarOutcomes {
  private static final Log LOG = LogFactory.getLog("sessionmesh.tomcat.internal.report.Outcomes");

  private final AtomicLong saves = new AtomicLong();
  private final AtomicLong degradedSaves = new AtomicLong();
  private final AtomicLong outages = new AtomicLong();
  private final AtomicLong lostChanges = new AtomicLong();
  private final BooleanSupplier failsOnError;

  public SidecarOutcomes(BooleanSupplier failsOnError) {
    this.failsOnError = failsOnError;
  }

  /** Whether the option {@code onError} is "fail". */
  public boolean failsOnError() {
    return failsOnError.getAsBoolean();
  }

  /** Counts an acknowledged save or logout. */
  public void onSaved(boolean isDegraded) {
    saves.incrementAndGet();
    if (isDegraded) degradedSaves.incrementAndGet();
  }

  public void onOutage() {
    outages.incrementAndGet();
  }

  /**
   * Handles a save that was not acknowledged. Rethrows the error if {@code onError} is "fail", and
   * otherwise logs that the change may be lost.
   */
  public void onSaveFailed(MeshUnavailableException error) {
    onOutage();
    if (failsOnError()) throw error;
    onLostChange(error);
  }

  public void onLostChange(RuntimeException error) {
    lostChanges.incrementAndGet();
    LOG.error(Problem.SM_TOMCAT_CHANGE_LOST.message(), error);
  }

  public void onMissedLogout(String application) {
    LOG.warn(Problem.SM_TOMCAT_LOGOUT_MISSED.message(application));
  }

  public long saves() {
    return saves.get();
  }

  public long degradedSaves() {
    return degradedSaves.get();
  }

  public long outages() {
    return outages.get();
  }

  public long lostChanges() {
    return lostChanges.get();
  }
}
