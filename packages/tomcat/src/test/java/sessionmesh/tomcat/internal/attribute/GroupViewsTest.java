package sessionmesh.tomcat.internal.attribute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Overlapping requests on copies of one session with the option {@code together}. */
class GroupViewsTest {
  private final Map<String, byte[]> mesh = new HashMap<>();

  private Copy server(String together) {
    return new Copy(mesh, false, AttributeGroups.parse(together));
  }

  private Copy server() {
    return server(" org , role ;\n cart,total; ");
  }

  private void setElsewhere(Map<String, Object> values) {
    Copy.Call call = server().begin();
    call.session.putAll(values);
    call.end();
  }

  @Test
  void concurrentRequestsNeverMixTheValuesOfAnAttributeGroup() throws Exception {
    for (int seed = 0; seed < 300; seed++) assertFalse(mixes(seed, "org,role"), "seed " + seed);
  }

  @Test
  void concurrentRequestsCanMixUngroupedAttributes() throws Exception {
    boolean hasMixed = false;
    for (int seed = 0; seed < 300 && !hasMixed; seed++) hasMixed = mixes(seed, "");
    assertTrue(hasMixed);
  }

  /** Each step leaves a role that fits the organization, or none, so one Tomcat never mixes. */
  private boolean mixes(int seed, String together) throws Exception {
    mesh.clear();
    setElsewhere(Map.of("org", 0));
    Random random = new Random(seed);
    List<Copy> servers = List.of(server(together), server(together));
    List<Copy.Call> running = new ArrayList<>();
    for (int step = 0; step < 40; step++) {
      if (running.isEmpty() || random.nextInt(4) == 0)
        running.add(servers.get(random.nextInt(2)).begin());
      Copy.Call call = running.get(random.nextInt(running.size()));
      switch (random.nextInt(8)) {
        case 0 -> call.session.get(random.nextBoolean() ? "org" : "role");
        case 1 -> call.session.put("role", roleIn(call.session.get("org")));
        case 2, 3 -> switchOrganization(call.session, random);
        case 4 -> call.send(call.encode());
        case 5 -> {
          if (isMixed(call.session)) return true;
        }
        default -> {
          call.end();
          running.remove(call);
        }
      }
      if (isMixed(Copy.attributesIn(mesh))) return true;
    }
    return false;
  }

  @SuppressWarnings("unchecked")
  private static void switchOrganization(Map<String, Object> session, Random random) {
    int org = random.nextInt(4);
    session.put("org", org);
    if (random.nextBoolean()) session.put("role", random.nextBoolean() ? roleIn(org) : null);
    else if (session.get("role") instanceof List<?> role)
      ((List<String>) role).set(0, roleIn(org).get(0));
  }

  private static List<String> roleIn(Object org) {
    return new ArrayList<>(List.of(org.equals(1) ? "admin" : "guest"));
  }

  private static boolean isMixed(Map<String, Object> session) {
    Object role = session.get("role");
    return role != null && !role.equals(roleIn(session.get("org")));
  }

  @Test
  void changeWritesItsOwnGroupAndLeavesOtherAttributesToMerge() throws Exception {
    setElsewhere(Map.of("org", 0, "cart", "tea", "total", 1, "theme", "light"));
    Copy copy = server();
    Copy.Call slow = copy.begin();
    List.of("org", "cart", "theme").forEach(slow.session::get);
    setElsewhere(Map.of("org", 1, "role", "admin", "cart", "jam", "total", 2, "theme", "dark"));
    copy.load();
    assertFalse(slow.session.containsKey("role"));
    assertEquals(1, slow.session.get("total"));
    slow.session.put("org", 2);
    slow.end();
    Map<String, Object> expected = Map.of("org", 2, "cart", "jam", "total", 2, "theme", "dark");
    assertEquals(expected, Copy.attributesIn(mesh));
    assertEquals(expected, new HashMap<>(copy.begin().session));
  }

  @Test
  void requestThatSetsEqualValuesDoesNotWriteTheGroup() throws Exception {
    setElsewhere(Map.of("org", 1, "role", "admin"));
    Copy copy = server();
    Copy.Call slow = copy.begin();
    slow.session.put("org", 1);
    setElsewhere(Map.of("org", 2, "role", "guest"));
    copy.load();
    slow.session.putAll(Map.of("role", "admin", "seen", 1));
    slow.end();
    assertEquals(Map.of("org", 2, "role", "guest", "seen", 1), Copy.attributesIn(mesh));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removingAnAttributeThatTheRequestNeverSawDoesNotWriteItsOutdatedGroup(boolean changesGroup)
      throws Exception {
    setElsewhere(Map.of("org", 1));
    Copy copy = server();
    Copy.Call slow = copy.begin();
    slow.session.get("org");
    setElsewhere(Map.of("org", 2, "role", "admin"));
    copy.load();
    if (changesGroup) slow.session.put("org", 3);
    slow.session.remove("role");
    setElsewhere(Map.of("role", "guest"));
    copy.load();
    Copy.Call reader = copy.begin();
    assertEquals("guest", reader.session.get("role"));
    reader.end();
    slow.end();
    Map<String, Object> expected =
        changesGroup ? Map.of("org", 3) : Map.of("org", 2, "role", "guest");
    assertEquals(expected, Copy.attributesIn(mesh));
    Copy.Call next = copy.begin();
    assertEquals(expected, new HashMap<>(next.session));
    next.end();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "all",
        "org;role",
        "org role",
        "org,,role",
        "org,role cart,total",
        "org,role;role,mfa",
        "[org,role]",
        "'org','role'",
        "org,role.*"
      })
  void malformedTogetherOptionIsRejectedWithAnExample(String together) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> server(together)).getMessage();
    assertTrue(message.contains("org,role;cart,total"), message);
  }
}
