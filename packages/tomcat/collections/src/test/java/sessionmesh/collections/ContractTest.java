package sessionmesh.collections;

import static com.google.common.collect.testing.features.CollectionFeature.KNOWN_ORDER;
import static com.google.common.collect.testing.features.CollectionFeature.REMOVE_OPERATIONS;
import static com.google.common.collect.testing.features.CollectionFeature.SUPPORTS_ADD;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.testing.ListTestSuiteBuilder;
import com.google.common.collect.testing.MapTestSuiteBuilder;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringListGenerator;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.ListFeature;
import com.google.common.collect.testing.features.MapFeature;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import junit.framework.TestCase;
import junit.framework.TestSuite;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.springframework.mock.web.MockHttpSession;

/** Guava's tests of java.util's contracts, on a mock session. */
class ContractTest {
  private static <C extends Collection<String>> C filled(C collection, String... elements) {
    Collections.addAll(collection, elements);
    return collection;
  }

  private static Stream<DynamicTest> testsOf(junit.framework.Test test) {
    if (test instanceof TestCase one) return Stream.of(dynamicTest(one.getName(), one::runBare));
    return Collections.list(((TestSuite) test).tests()).stream().flatMap(ContractTest::testsOf);
  }

  @TestFactory
  Stream<DynamicTest> list() {
    var lists =
        new TestStringListGenerator() {
          @Override
          protected List<String> create(String[] elements) {
            return filled(MeshCollections.list(new MockHttpSession(), "cart"), elements);
          }
        };
    return testsOf(
        ListTestSuiteBuilder.using(lists)
            .named("list")
            .withFeatures(
                CollectionSize.ANY,
                SUPPORTS_ADD,
                REMOVE_OPERATIONS,
                ListFeature.SUPPORTS_REMOVE_WITH_INDEX)
            .createTestSuite());
  }

  @TestFactory
  Stream<DynamicTest> set() {
    var sets =
        new TestStringSetGenerator() {
          @Override
          protected Set<String> create(String[] elements) {
            return filled(MeshCollections.set(new MockHttpSession(), "cart"), elements);
          }
        };
    return testsOf(
        SetTestSuiteBuilder.using(sets)
            .named("set")
            .withFeatures(CollectionSize.ANY, KNOWN_ORDER, SUPPORTS_ADD, REMOVE_OPERATIONS)
            .createTestSuite());
  }

  @TestFactory
  Stream<DynamicTest> map() {
    var maps =
        new TestStringMapGenerator() {
          @Override
          protected Map<String, String> create(Map.Entry<String, String>[] entries) {
            Map<String, String> map = MeshCollections.map(new MockHttpSession(), "cart");
            for (var each : entries) map.put(each.getKey(), each.getValue());
            return map;
          }
        };
    return testsOf(
        MapTestSuiteBuilder.using(maps)
            .named("map")
            .withFeatures(
                CollectionSize.ANY,
                KNOWN_ORDER,
                MapFeature.GENERAL_PURPOSE,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE)
            .createTestSuite());
  }
}
