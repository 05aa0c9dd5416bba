package sessionmesh.tomcat.internal.keep;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.SequenceInputStream;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.catalina.Manager;
import org.apache.catalina.util.CustomObjectInputStream;

/**
 * Reads the sessions that Tomcat saved at its last stop: from the {@link SessionValuesFile} if that
 * has the values, and otherwise from Tomcat's own file, SESSIONS.ser.
 */
public final class SavedSessions implements Closeable {
  /**
   * Larger values are left out. Saving a value to the mesh copies it several times, and must not
   * exhaust the heap while Tomcat starts.
   */
  private static final long VALUE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  /**
   * Whether a matching {@link SessionValuesFile} exists, which names every value that is left out.
   */
  public final boolean hasValuesFile;

  private final Path tomcatFile;
  private final Manager manager;
  private final ClassLoader loader;

  /** The labels of the values that Tomcat's own file lacks, by session id. */
  private final Map<String, List<String>> leftOutById = new HashMap<>();

  private DataInputStream in;

  /** Reads Tomcat's own file. Null if the values come from the {@link SessionValuesFile}. */
  private ObjectInputStream tomcatStream;

  public SavedSessions(Path tomcatFile, Manager manager, ClassLoader loader) throws IOException {
    this.tomcatFile = tomcatFile;
    this.manager = manager;
    this.loader = loader;
    hasValuesFile = hasMatchingValuesFile(tomcatFile);
    // Delete a values file from an earlier stop, which could bring back a session that has ended.
    if (!hasValuesFile) deleteValuesFile(tomcatFile);
    in = open(hasValuesFile ? SessionValuesFile.pathFor(tomcatFile) : tomcatFile);
  }

  public static void deleteValuesFile(Path tomcatFile) throws IOException {
    if (Files.isRegularFile(SessionValuesFile.pathFor(tomcatFile)))
      Files.delete(SessionValuesFile.pathFor(tomcatFile));
  }

  private static DataInputStream open(Path file) throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
  }

  private static boolean hasMatchingValuesFile(Path tomcatFile) {
    try (DataInputStream head = open(SessionValuesFile.pathFor(tomcatFile))) {
      if (head.readInt() != SessionValuesFile.FORMAT) return false;
      byte[] stamp = new byte[SessionValuesFile.STAMP_BYTES];
      head.readFully(stamp);
      return Arrays.equals(stamp, SessionValuesFile.stampOf(tomcatFile));
    } catch (IOException missingOrTruncated) {
      return false;
    }
  }

  /** Returns the number of sessions. Call it once, and then call {@link #next} for each session. */
  public int readCount() throws IOException, ClassNotFoundException {
    if (hasValuesFile) {
      in.readFully(new byte[Integer.BYTES + SessionValuesFile.STAMP_BYTES]);
      if (in.readBoolean()) return in.readInt();
      for (String id = readText(); !id.isEmpty(); id = readText())
        leftOutById.computeIfAbsent(id, key -> new ArrayList<>()).add(readText().intern());
      in.close();
      in = open(tomcatFile);
    }
    tomcatStream = new CustomObjectInputStream(in, loader);
    return (Integer) tomcatStream.readObject();
  }

  public SavedSession next() throws IOException, ClassNotFoundException {
    SavedSession session = new SavedSession(manager);
    if (tomcatStream != null) {
      session.readObjectData(tomcatStream);
      session.leftOut.addAll(
          leftOutById.getOrDefault(session.getIdInternal(), Collections.emptyList()));
      return session;
    }
    session.initialize(readText(), in.readLong(), in.readLong());
    session.setMaxInactiveInterval(in.readInt());
    String authType = readText();
    if (in.readBoolean()) {
      String label = readText();
      Object principal = readValue();
      if (principal instanceof Principal) {
        session.setPrincipal((Principal) principal);
        session.setAuthType(authType.isEmpty() ? null : authType);
      } else session.leftOut.add(label);
    }
    for (int remaining = in.readInt(); remaining > 0; remaining--)
      session.put(readText(), readText(), readValue());
    return session;
  }

  private String readText() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int remaining = in.readInt(); remaining > 0; remaining--) text.append(in.readChar());
    return text.toString();
  }

  /** Null for a value that was not written, or cannot be read. */
  @SuppressWarnings("PMD.AvoidCatchingThrowable") // reason: a readObject may throw anything
  private Object readValue() throws IOException {
    List<InputStream> parts = new ArrayList<>();
    long bytes = 0;
    int length = in.readInt();
    for (; length > 0; length = in.readInt()) {
      if (length > SessionValuesFile.CHUNK_BYTES_MAX) throw new StreamCorruptedException();
      byte[] part = new byte[length];
      in.readFully(part);
      bytes += length;
      if (bytes <= VALUE_BYTES_MAX) parts.add(new ByteArrayInputStream(part));
    }
    if (length != SessionValuesFile.COMPLETE || bytes > VALUE_BYTES_MAX) return null;
    try (ObjectInputStream value =
        new CustomObjectInputStream(
            new SequenceInputStream(Collections.enumeration(parts)), loader)) {
      return value.readObject();
    } catch (Throwable unreadable) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
