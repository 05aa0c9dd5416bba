package sessionmesh.tomcat.internal.release;

/**
 * The state of an application. The readiness route shows the phrases to any client, so they contain
 * no details.
 */
enum ApplicationState {
  MISSING("is missing"),
  STARTING("is starting"),
  SERVING("is served"),
  FAILED("failed to start"),
  STOPPED("is stopped");

  final String phrase;

  ApplicationState(String phrase) {
    this.phrase = phrase;
  }
}
