package sessionmesh.tomcat.internal.handover;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a Tomcat that asks for a turn tells the others. The sidecars do not read it.
 *
 * <pre>
 *   time and asker, in 16 hex digits each | client | session id in Base64
 * </pre>
 *
 * <p>Of two questions at the same time, the one whose text sorts lower goes first.
 */
final class Note {
  private static final int HEX_DIGITS = 16;

  /** A Lamport clock, so that a question ranks behind every one that this Tomcat has heard. */
  static final class Clock {
    private final String asker = hex(ThreadLocalRandom.current().nextLong());
    private final AtomicLong time = new AtomicLong();

    Note note(int client, String sessionId) {
      long now = time.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis()));
      String id = Base64.getEncoder().encodeToString(sessionId.getBytes(StandardCharsets.UTF_8));
      return new Note(hex(now) + asker + " " + client + " " + id, client, sessionId);
    }

    Note read(String text) {
      time.accumulateAndGet(Long.parseLong(text.substring(0, HEX_DIGITS), 16), Math::max);
      String[] words = text.split(" ");
      String id = new String(Base64.getDecoder().decode(words[2]), StandardCharsets.UTF_8);
      return new Note(text, Integer.parseInt(words[1]), id);
    }
  }

  final String text;
  final int client;
  final String sessionId;

  private Note(String text, int client, String sessionId) {
    this.text = text;
    this.client = client;
    this.sessionId = sessionId;
  }

  private static String hex(long number) {
    return String.format("%016x", number);
  }
}
