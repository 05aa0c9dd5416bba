package sessionmesh.tomcat.internal.attribute;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import sessionmesh.tomcat.internal.report.Problem;

/** The groups of attribute names in the Manager's option {@code together}. Immutable. */
public final class AttributeGroups {
  public static final AttributeGroups NONE = new AttributeGroups();

  /**
   * Characters that suggest a missing separator, JSON or a wildcard. A name that contains one is
   * rejected, because it would silently match no attribute.
   */
  private static final Pattern ILLEGAL_NAME_CHARS =
      Pattern.compile("(?U)[\\s\"'\\[\\]{}()*\\p{Pi}\\p{Pf}]");

  final List<List<String>> all = new ArrayList<>();
  private final Map<String, List<String>> byName = new HashMap<>();

  private AttributeGroups() {}

  /**
   * Reads a value such as {@code org,role;cart,total}.
   *
   * @throws IllegalArgumentException if the value is malformed
   */
  public static AttributeGroups parse(String option) {
    AttributeGroups groups = new AttributeGroups();
    for (String group : option.split(";")) {
      if (!group.trim().isEmpty()) groups.add(Arrays.asList(group.trim().split("\\s*,\\s*", -1)));
    }
    return groups;
  }

  private void add(List<String> group) {
    for (String name : group) {
      String quoted = "\"" + name + "\"";
      if (name.isEmpty()) throw malformed("has an empty name");
      if (ILLEGAL_NAME_CHARS.matcher(name).find()) {
        throw malformed("has a space, a quote, a bracket or * in " + quoted);
      }
      if (group.size() == 1) throw malformed("has a group with only one attribute, " + quoted);
      if (byName.put(name, group) != null) throw malformed("names " + quoted + " twice");
    }
    all.add(group);
  }

  private static IllegalArgumentException malformed(String reason) {
    return new IllegalArgumentException(Problem.SM_TOMCAT_TOGETHER.message(reason));
  }

  public boolean contains(String name) {
    return byName.containsKey(name);
  }

  /** Returns null if the attribute is in no group. */
  List<String> groupOf(String name) {
    return byName.get(name);
  }
}
