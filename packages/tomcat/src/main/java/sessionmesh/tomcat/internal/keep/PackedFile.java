package sessionmesh.tomcat.internal.keep;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.Principal;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardSession;

/**
 * Tomcat saves all sessions in one stream, so one bad value spoils the rest. This second file has a
 * stream for each value. {@link SavedSessions} reads it.
 *
 * <pre>
 *   file     FORMAT stamp COUNT session...
 *   stamp    the time, length and checksum of the SESSIONS.ser of the same stop
 *   session  ID CREATED_MS USED_MS IDLE_SECONDS AUTH_TYPE HAS_PRINCIPAL [value] COUNT (NAME value)...
 *   value    LABEL (LENGTH bytes)... WHOLE|FAILED
 * </pre>
 */
final class PackedFile {
  static final int FORMAT = 1;
  static final int STAMP_BYTES = 3 * Long.BYTES;
  static final int CHUNK_BYTES_MAX = 4_096;
  static final int WHOLE = 0;
  private static final int FAILED = -1;

  private final Path plain;
  private final Path path;
  private int count;

  PackedFile(Path plain) {
    this.plain = plain;
    path = beside(plain);
  }

  static Path beside(Path plain) {
    return plain.resolveSibling(plain.getFileName() + ".values");
  }

  static byte[] stampOf(Path plain) throws IOException {
    CRC32 sum = new CRC32();
    byte[] part = new byte[1 << 16];
    try (InputStream in = Files.newInputStream(plain)) {
      for (int length = in.read(part); length >= 0; length = in.read(part))
        sum.update(part, 0, length);
    }
    long time = Files.getLastModifiedTime(plain).toMillis();
    return ByteBuffer.allocate(STAMP_BYTES)
        .putLong(time)
        .putLong(Files.size(plain))
        .putLong(sum.getValue())
        .array();
  }

  /** Call it just before Tomcat saves. */
  void write(Manager manager) throws IOException {
    delete();
    Files.createFile(
        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    LiveValues live = new LiveValues(manager);
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new FileOutputStream(path.toFile())))) {
      out.write(new byte[Integer.BYTES + STAMP_BYTES + Integer.BYTES]);
      for (StandardSession session : live.sessions) {
        session.passivate();
        try {
          writeSession(out, session, manager, live);
        } finally {
          // Tomcat passivates it again.
          session.activate();
        }
      }
    }
  }

  /** Call it when Tomcat has saved. Until then, no reader accepts the file. */
  void stamp() throws IOException {
    if (count == 0 || !Files.exists(plain)) {
      delete();
      return;
    }
    ByteBuffer head = ByteBuffer.allocate(Integer.BYTES + STAMP_BYTES + Integer.BYTES);
    Files.write(
        path,
        head.putInt(FORMAT).put(stampOf(plain)).putInt(count).array(),
        StandardOpenOption.WRITE);
  }

  void delete() throws IOException {
    count = 0;
    Files.deleteIfExists(path);
  }

  private void writeSession(
      DataOutputStream out, StandardSession session, Manager manager, LiveValues live)
      throws IOException {
    String id = session.getIdInternal();
    Principal principal = session.getPrincipal();
    String authType = session.getAuthType();
    Map<String, Object> values = LiveValues.of(session);
    if (values == null || id == null) return;
    count++;
    writeText(out, id);
    out.writeLong(session.getCreationTimeInternal());
    out.writeLong(System.currentTimeMillis() - session.getIdleTimeInternal());
    out.writeInt(session.getMaxInactiveInterval());
    writeText(out, authType == null ? "" : authType);
    out.writeBoolean(principal != null);
    if (principal != null) writeValue(out, "Tomcat's login", principal, true);
    out.writeInt(values.size());
    for (Map.Entry<String, Object> each : values.entrySet()) {
      String shown = live.shown(each.getKey());
      writeText(out, each.getKey());
      writeValue(
          out,
          shown.isEmpty() ? "an attribute with a computed name" : "\"" + shown + "\"",
          each.getValue(),
          manager.willAttributeDistribute(each.getKey(), each.getValue()));
    }
  }

  private static void writeValue(DataOutputStream out, String label, Object value, boolean isWanted)
      throws IOException {
    writeText(out, label + " (" + value.getClass().getName() + ")");
    Chunks chunks = new Chunks(out);
    boolean isWhole = isWanted && value instanceof Serializable && serialize(value, chunks);
    if (chunks.ofDisk != null) throw chunks.ofDisk;
    out.writeInt(isWhole ? WHOLE : FAILED);
  }

  @SuppressWarnings("PMD.AvoidCatchingThrowable") // reason: a writeObject may throw anything
  private static boolean serialize(Object value, Chunks chunks) {
    try {
      ObjectOutputStream objects = new ObjectOutputStream(chunks);
      objects.writeObject(value);
      objects.flush();
      return true;
    } catch (Throwable unwritable) {
      return false;
    }
  }

  /** `writeUTF` refuses a long text. */
  private static void writeText(DataOutputStream out, String text) throws IOException {
    out.writeInt(text.length());
    out.writeChars(text);
  }

  /** Passes a value on in parts, so that a large one needs no heap. */
  private static final class Chunks extends OutputStream {
    private final OutputStream out;
    private IOException ofDisk;

    Chunks(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] part, int from, int length) throws IOException {
      try {
        for (int at = 0; at < length; at += CHUNK_BYTES_MAX) {
          int size = Math.min(CHUNK_BYTES_MAX, length - at);
          // One call, so that a stack overflow cannot part the length from its bytes.
          out.write(
              ByteBuffer.allocate(Integer.BYTES + size)
                  .putInt(size)
                  .put(part, from + at, size)
                  .array());
        }
      } catch (IOException error) {
        ofDisk = error;
        throw error;
      }
    }
  }
}
