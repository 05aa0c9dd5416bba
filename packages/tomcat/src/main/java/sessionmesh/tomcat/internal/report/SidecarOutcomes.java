package sessionmesh.tomcat.internal.report;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.MeshUnavailableException;

/** Counts how calls to the sidecar ended, and decides whether a failed one fails its request. */
public final class SidecarOutcomes {
  private static final Log LOG = LogFactory.getLog("sessionmesh.tomcat.internal.report.Outcomes");

  private final AtomicLong saves = new AtomicLong();
  private final AtomicLong degradedSaves = new AtomicLong();
  private final AtomicLong outages = new AtomicLong();
  private final AtomicLong lostChanges = new AtomicLong();
  private final BooleanSupplier isFailing;

  public SidecarOutcomes(BooleanSupplier isFailing) {
    this.isFailing = isFailing;
  }

  /** Whether the option `onError` is "fail". */
  public boolean isFailing() {
    return isFailing.getAsBoolean();
  }

  /** A logout counts as a save. */
  public void onSaved(boolean isDegraded) {
    saves.incrementAndGet();
    if (isDegraded) degradedSaves.incrementAndGet();
  }

  public void onOutage() {
    outages.incrementAndGet();
  }

  /** A save that was not acknowledged: an error, or a change that may be lost, as is configured. */
  public void onUnsaved(MeshUnavailableException error) {
    onOutage();
    if (isFailing()) throw error;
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
