package sessionmesh.tomcat.internal.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;

@ExtendWith(Cleanup.class)
class WarningsTest {
  private final Logs logs = new Logs();
  private final Warnings warnings = new Warnings();

  @Test
  void eachValueIsCountedAndEachReasonLoggedOnce() {
    for (int count = 0; count < 2; count++) {
      warnings.onUnreadable("cart", new ClassNotFoundException("Cart"));
      warnings.warnOnce(
          Problem.SM_TOMCAT_ATTRIBUTE_SKIPPED, "socket", "Socket", "not serializable");
    }
    assertEquals(Map.of("cart", 2L), warnings.unreadableAttributes.byName());
    assertEquals(Map.of("socket", 2L), warnings.localAttributes.byName());
    assertEquals(1, logs.with("SM_TOMCAT_UNREADABLE").size());
    assertEquals(1, logs.with("SM_TOMCAT_ATTRIBUTE_SKIPPED").size());
  }

  @Test
  void theElementsOfACollectionAreNamedAsOneAttribute() {
    for (String name : List.of("cart#1a2b3c4d5e601-f", "cart#1a2b3c4d5e602-a0#value")) {
      warnings.onUnreadable(name, new ClassNotFoundException("Item"));
      warnings.onOverlap(List.of(name));
      warnings.warnOnce(Problem.SM_TOMCAT_FIELD_LOST, "Item", name, "id");
    }
    assertEquals(Map.of("cart", 2L), warnings.unreadableAttributes.byName());
    assertEquals(4, warnings.overlaps.facts().size());
    assertEquals(3, logs.with("ttribute \"cart\"").size());
    assertEquals(List.of(), logs.with("cart#"));
    assertEquals(1, logs.with("MeshCollections").size());
  }
}
