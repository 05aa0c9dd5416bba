package sessionmesh.tomcat.internal.report;

import java.io.NotSerializableException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the attributes in which {@code MeshCollections} keeps a collection, so that reports
 * and filters can treat the collection as one attribute.
 */
public final class CollectionNames {
  private static final Pattern PART =
      Pattern.compile("([^#]+)#(?:[0-9a-f]{13}-[0-9a-f]{1,16}(?:#value)?|mesh:stamp)");

  private CollectionNames() {}

  /** Returns the name of the collection that an attribute is part of, or null. */
  public static String collectionOf(String attribute) {
    if (attribute.indexOf('#') < 0) return null;
    Matcher part = PART.matcher(attribute);
    return part.matches() ? part.group(1) : null;
  }

  /** Returns the collection's name for one of its parts, and any other name unchanged. */
  public static String forReport(String attribute) {
    String collection = collectionOf(attribute);
    return collection == null ? attribute : collection;
  }

  /** Whether a value could not be serialized because it holds a view of a collection. */
  public static boolean isStoredView(Throwable error) {
    return error instanceof NotSerializableException
        && String.valueOf(error.getMessage()).endsWith("(SM_COLLECTION_STORED)");
  }
}
