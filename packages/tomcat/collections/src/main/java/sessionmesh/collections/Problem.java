package sessionmesh.collections;

/** Every error message of the collections. `npm run manual` lists them in the manual. */
enum Problem {
  SM_COLLECTION_SESSION(
      "A collection needs an HttpSession, but got {type}.", "Pass `request.getSession()`."),
  SM_COLLECTION_NAME(
      "The name of a collection cannot be null or empty, or contain #.",
      "Use a constant such as \"cart\"."),
  SM_COLLECTION_NULL(
      "The collection \"{name}\" cannot hold null.",
      "Leave the element out, or remove its key from the map."),
  SM_COLLECTION_INSERT(
      "The list \"{name}\" grows only at its end.",
      "Call `add(element)`, and reorder a copy for display."),
  SM_COLLECTION_REPLACE(
      "The list \"{name}\" cannot replace or move an element.",
      "Change the element in place, use `MeshCollections.map` and `put`, or reorder a copy."),
  SM_COLLECTION_SORT(
      "The list \"{name}\" cannot be sorted.", "Sort a copy, such as `new ArrayList<>(list)`."),
  /** Tomcat's Manager reports it as `SM_TOMCAT_VIEW_STORED`. */
  SM_COLLECTION_STORED(
      "A view of the collection \"{name}\" cannot be serialized, because its session cannot follow a failover.",
      "Call `MeshCollections` in each request instead of storing the view.");

  private final String template;

  Problem(String problem, String remedy) {
    template = "[session-mesh] " + problem + " " + remedy + " (" + name() + ")";
  }

  /** Formats the message, with {@code value} in the place of its only placeholder. */
  String message(String value) {
    return String.format(template.replaceFirst("\\{\\w+\\}", "%s"), value);
  }
}
