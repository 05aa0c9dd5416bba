package sessionmesh.kit;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** What this process logs from now until the test is over, with the stack traces. */
public final class Logs extends Handler {
  private final List<String> entries = new CopyOnWriteArrayList<>();

  public Logs() {
    Logger.getLogger("").addHandler(this);
    Cleanup.whenOver(this::close);
  }

  public List<String> with(String text) {
    return entries.stream().filter(each -> each.contains(text)).toList();
  }

  /** Waits for the first entry with this text, and returns it. */
  public String await(String text) throws Exception {
    Patience.until("the log has " + text, () -> !with(text).isEmpty());
    return with(text).get(0);
  }

  @Override
  public void publish(LogRecord entry) {
    entries.add(new SimpleFormatter().format(entry));
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    Logger.getLogger("").removeHandler(this);
  }
}
