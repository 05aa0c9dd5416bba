package sessionmesh.tomcat.internal.container;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.sidecar.ReportClient;
import sessionmesh.tomcat.internal.sidecar.ReportClient.Comparison;

/**
 * Keeps an application from starting while a different one runs under its derived name. The sidecar
 * compares them. One instance serves one start.
 */
public final class NamesakeCheck {
  private static final Log LOG = LogFactory.getLog(NamesakeCheck.class);

  /** By then a new sidecar has found its peers, and a simultaneous start has been reported. */
  private static final long REPEAT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Context context;
  private final String displayName;
  private final List<String> files;
  private final String setting;

  // The start sets these, and then only the thread of the reports uses them.
  private String name;
  private Supplier<Optional<Comparison>> question;
  private String fingerprint;
  private long askedAtNanos;
  private boolean isSettled;

  /**
   * For an application whose framework knows its files.
   *
   * @param files the file names of its own classes
   * @param setting what the error calls the option {@code application}
   */
  public NamesakeCheck(Context context, List<String> files, String setting) {
    this.context = context;
    this.displayName = Objects.toString(context.getDisplayName(), "");
    this.files = files;
    this.setting = setting;
  }

  /** For an application in a directory or a WAR. */
  public NamesakeCheck(Context context) {
    this(context, OwnFiles.of(context), "`application` in a Manager of this application");
  }

  /**
   * Throws if a different application runs with these keys. It only logs one that may be a holding
   * page or a release. Without an answer, it returns.
   */
  public void refuseStranger(String name, String keyPrefix, Supplier<ReportClient> clients)
      throws LifecycleException {
    if (displayName.isEmpty() && files.isEmpty()) return;
    this.name = name;
    question =
        () -> {
          try (ReportClient client = clients.get()) {
            return client.compare(keyPrefix, context.getCatalinaBase(), displayName, files);
          }
        };
    Optional<Comparison> found = askForStranger();
    if (found.isPresent() && !found.get().isUncertain)
      throw new LifecycleException(problemOf(found.get()));
    found.ifPresent(this::log);
    isSettled = found.isPresent();
  }

  /**
   * Returns the facts by which later applications are compared with this one. It asks until it has
   * an answer, and once more later. It only logs a stranger: users may have logged in by now.
   */
  public List<Object> facts() {
    boolean isLast = fingerprint != null && System.nanoTime() - askedAtNanos >= REPEAT_AFTER_NANOS;
    if (!isSettled && question != null && (fingerprint == null || isLast)) {
      Optional<Comparison> found = askForStranger();
      found.ifPresent(this::log);
      isSettled = isLast || found.isPresent();
    }
    return fingerprint == null
        ? Collections.emptyList()
        : Arrays.asList("fingerprint", fingerprint);
  }

  private Optional<Comparison> askForStranger() {
    Optional<Comparison> answer = question.get();
    askedAtNanos = System.nanoTime();
    answer.ifPresent(it -> fingerprint = it.fingerprint);
    return answer.filter(it -> !it.stranger.isEmpty());
  }

  private void log(Comparison found) {
    if (found.isUncertain)
      LOG.warn(
          Problem.SM_TOMCAT_POSSIBLE_NAMESAKE.message(name, found.node, found.stranger, setting));
    else LOG.error(problemOf(found));
  }

  private String problemOf(Comparison found) {
    return Problem.SM_TOMCAT_NAMESAKE.message(name, found.node, found.stranger, setting, name);
  }
}
