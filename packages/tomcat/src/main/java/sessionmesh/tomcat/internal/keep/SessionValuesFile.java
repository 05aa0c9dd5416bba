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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.catalina.Manager;

/**
 * Writes a second file next to Tomcat's SESSIONS.ser, which {@link SavedSessions} reads. Tomcat
 * saves all sessions in one stream, so one bad value can make the rest unreadable. In that case,
 * this file has all sessions, with a separate stream for each value. Otherwise it only names the
 * values that Tomcat has left out.
 *
 * <pre>
 *   file     FORMAT stamp HAS_VALUES (COUNT session... | (ID LABEL)... "")
 *   stamp    the time, length and checksum of the SESSIONS.ser of the same stop
 *   session  ID CREATED_MS USED_MS IDLE_SECONDS AUTH_TYPE HAS_PRINCIPAL [value] COUNT (NAME value)...
 *   value    LABEL (LENGTH bytes)... COMPLETE|FAILED
 * </pre>
 */
final class SessionValuesFile {
  static final int FORMAT = 1;
  static final int STAMP_BYTES = 3 * Long.BYTES;
  static final int CHUNK_BYTES_MAX = 4_096;
  static final int COMPLETE = 0;
  private static final int FAILED = -1;
  private static final String LOGIN_LABEL = "Tomcat's login";

  private final Path tomcatFile;
  private final Path path;
  private final Manager manager;
  private final LiveSessionReader reader;

  SessionValuesFile(Path tomcatFile, Manager manager, LiveSessionReader reader) {
    this.manager = manager;
    this.reader = reader;
    this.tomcatFile = tomcatFile;
    path = pathFor(tomcatFile);
  }

  static Path pathFor(Path tomcatFile) {
    return tomcatFile.resolveSibling(tomcatFile.getFileName() + ".values");
  }

  static byte[] stampOf(Path tomcatFile) throws IOException {
    CRC32 sum = new CRC32();
    byte[] part = new byte[1 << 16];
    try (InputStream in = Files.newInputStream(tomcatFile)) {
      for (int length = in.read(part); length >= 0; length = in.read(part))
        sum.update(part, 0, length);
    }
    long time = Files.getLastModifiedTime(tomcatFile).toMillis();
    return ByteBuffer.allocate(STAMP_BYTES)
        .putLong(time)
        .putLong(Files.size(tomcatFile))
        .putLong(sum.getValue())
        .array();
  }

  /**
   * Writes the file. Call it after SESSIONS.ser is written. The header is written last, so that a
   * reader rejects an incomplete file.
   *
   * @param hasValues whether to write the sessions, or only the labels of the values left out
   */
  void write(List<PassivatedSession> sessions, boolean hasValues) throws IOException {
    Files.deleteIfExists(path);
    ByteBuffer head = ByteBuffer.allocate(Integer.BYTES + STAMP_BYTES);
    head.putInt(FORMAT).put(stampOf(tomcatFile));
    Files.createFile(
        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      try (DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(new FileOutputStream(path.toFile())))) {
        out.write(new byte[head.capacity()]);
        out.writeBoolean(hasValues);
        if (hasValues) writeSessions(out, sessions);
        else writeLeftOutLabels(out, sessions);
      }
      Files.write(path, head.array(), StandardOpenOption.WRITE);
    } catch (IOException diskMayBeFull) {
      Files.delete(path);
      throw diskMayBeFull;
    }
  }

  private void writeLeftOutLabels(DataOutputStream out, List<PassivatedSession> sessions)
      throws IOException {
    for (PassivatedSession session : sessions) {
      List<String> labels = new ArrayList<>();
      if (session.principal != null && !(session.principal instanceof Serializable))
        labels.add(labelOf(LOGIN_LABEL, session.principal));
      for (Map.Entry<String, Object> each : session.values.entrySet()) {
        if (!isDistributable(each)) labels.add(labelOf(nameOf(each), each.getValue()));
      }
      for (String label : labels) {
        writeText(out, session.id);
        writeText(out, label);
      }
    }
    writeText(out, "");
  }

  private void writeSessions(DataOutputStream out, List<PassivatedSession> sessions)
      throws IOException {
    out.writeInt(sessions.size());
    for (PassivatedSession each : sessions) writeSession(out, each);
  }

  private void writeSession(DataOutputStream out, PassivatedSession session) throws IOException {
    writeText(out, session.id);
    out.writeLong(session.createdMs);
    out.writeLong(session.lastAccessedMs);
    out.writeInt(session.maxInactiveSeconds);
    writeText(out, session.authType == null ? "" : session.authType);
    out.writeBoolean(session.principal != null);
    if (session.principal != null) writeValue(out, LOGIN_LABEL, session.principal, true);
    out.writeInt(session.values.size());
    for (Map.Entry<String, Object> each : session.values.entrySet()) {
      writeText(out, each.getKey());
      writeValue(out, nameOf(each), each.getValue(), isDistributable(each));
    }
  }

  private boolean isDistributable(Map.Entry<String, Object> attribute) {
    Object value = attribute.getValue();
    return value instanceof Serializable
        && manager.willAttributeDistribute(attribute.getKey(), value);
  }

  private String nameOf(Map.Entry<String, Object> attribute) {
    String displayName = reader.displayName(attribute.getKey());
    return displayName.isEmpty() ? "an attribute with a computed name" : "\"" + displayName + "\"";
  }

  static String labelOf(String name, Object value) {
    return name + " (" + value.getClass().getName() + ")";
  }

  private static void writeValue(
      DataOutputStream out, String name, Object value, boolean isDistributable) throws IOException {
    writeText(out, labelOf(name, value));
    ChunkedOutputStream chunks = new ChunkedOutputStream(out);
    boolean isComplete = isDistributable && serialize(value, chunks);
    if (chunks.diskError != null) throw chunks.diskError;
    out.writeInt(isComplete ? COMPLETE : FAILED);
  }

  @SuppressWarnings("PMD.AvoidCatchingThrowable") // reason: a writeObject may throw anything
  private static boolean serialize(Object value, ChunkedOutputStream chunks) {
    try {
      ObjectOutputStream objects = new ObjectOutputStream(chunks);
      objects.writeObject(value);
      objects.flush();
      return true;
    } catch (Throwable unwritable) {
      return false;
    }
  }

  /** Writes a string of any length. {@code writeUTF} is limited to 64 KB. */
  private static void writeText(DataOutputStream out, String text) throws IOException {
    out.writeInt(text.length());
    out.writeChars(text);
  }

  /**
   * Writes a value in length-prefixed chunks, so that a large value is not buffered in the heap.
   */
  private static final class ChunkedOutputStream extends OutputStream {
    private final OutputStream out;
    private IOException diskError;

    ChunkedOutputStream(OutputStream out) {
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
          // Write the length and the bytes in one call, so that a StackOverflowError cannot
          // separate them.
          out.write(
              ByteBuffer.allocate(Integer.BYTES + size)
                  .putInt(size)
                  .put(part, from + at, size)
                  .array());
        }
      } catch (IOException error) {
        diskError = error;
        throw error;
      }
    }
  }
}
