package sessionmesh.tomcat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.catalina.Session;
import org.apache.catalina.authenticator.SavedRequest;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;

/**
 * What Tomcat's own login keeps in one session, as fields of the mesh: the user, the single
 * sign-on, and, while a FORM login goes on, the request that it began with. The session's lock
 * guards it.
 */
final class Authentication {
  private static final Log LOG = LogFactory.getLog(Authentication.class);

  static final String PRINCIPAL = "p";
  static final String PRINCIPAL_OBJECT = "q";
  private static final String SIGN_ON = "s";
  private static final String FORM_PRINCIPAL = "n:PRINCIPAL";
  private static final String FORM_PRINCIPAL_OBJECT = "n:PRINCIPAL:q";
  private static final String SESSION_ID = "n:SESSION_ID";
  private static final String REQUEST = "n:REQUEST";

  /** As in Tomcat's authenticator.Constants. Only early releases of Tomcat 9 have the first. */
  private static final String FORM_PRINCIPAL_NOTE = "org.apache.catalina.authenticator.PRINCIPAL";

  private static final String SESSION_ID_NOTE = "org.apache.catalina.authenticator.SESSION_ID";
  private static final String REQUEST_NOTE = "org.apache.catalina.authenticator.REQUEST";

  private static final AttributeCodec CODEC =
      new AttributeCodec(
          new ClassAllowList(
              SavedRequest.class.getName()
                  + " org.apache.tomcat.util.buf javax.servlet.http.Cookie"
                  + " jakarta.servlet.http.Cookie",
              false),
          Collections.emptyList(),
          "",
          SavedRequest.class.getClassLoader());

  private final SyncedSession session;
  private Login user = Login.NONE;
  private Login formUser = Login.NONE;

  Authentication(SyncedSession session) {
    this.session = session;
  }

  /** Whether a FORM login has been asked for, and is not complete. */
  static boolean isAsked(Session session) {
    return session.getNote(REQUEST_NOTE) != null && session.getNote(FORM_PRINCIPAL_NOTE) == null;
  }

  /** The fields as they should be in the mesh; null where there is none. */
  Map<String, byte[]> fields() {
    MeshManager owner = session.owner;
    user =
        user.update(session.getPrincipal(), session.getAuthType(), owner, owner.principalCodec());
    Principal formPrincipal = (Principal) session.getNote(FORM_PRINCIPAL_NOTE);
    formUser = formUser.update(formPrincipal, null, owner, owner.principalCodec());
    Map<String, byte[]> fields = new LinkedHashMap<>();
    fields.put(PRINCIPAL, user.text);
    fields.put(PRINCIPAL_OBJECT, user.object);
    fields.put(FORM_PRINCIPAL, formUser.text);
    fields.put(FORM_PRINCIPAL_OBJECT, formUser.object);
    fields.put(SIGN_ON, bytesOf(session.getNote(MeshSingleSignOn.NOTE)));
    fields.put(SESSION_ID, bytesOf(session.getNote(SESSION_ID_NOTE)));
    fields.put(REQUEST, encode(session.getNote(REQUEST_NOTE)));
    return fields;
  }

  /** Gives the session what has changed in the mesh. `isWhole` also undoes unsaved changes. */
  void apply(Map<String, byte[]> fields, boolean isWhole) {
    Predicate<String> isNews =
        field -> isWhole || !Arrays.equals(fields.get(field), session.content.field(field));
    MeshManager owner = session.owner;
    if (isNews.test(PRINCIPAL) || isNews.test(PRINCIPAL_OBJECT)) {
      byte[] object = fields.get(PRINCIPAL_OBJECT);
      user = Login.read(fields.get(PRINCIPAL), object, owner, owner.principalCodec());
      session.setPrincipal(user.principal);
      session.setAuthType(user.authType);
    }
    if (isNews.test(FORM_PRINCIPAL) || isNews.test(FORM_PRINCIPAL_OBJECT)) {
      byte[] object = fields.get(FORM_PRINCIPAL_OBJECT);
      formUser = Login.read(fields.get(FORM_PRINCIPAL), object, owner, owner.principalCodec());
      note(FORM_PRINCIPAL_NOTE, formUser.principal);
    }
    if (isNews.test(SIGN_ON)) note(MeshSingleSignOn.NOTE, textOf(fields.get(SIGN_ON)));
    if (isNews.test(SESSION_ID)) note(SESSION_ID_NOTE, textOf(fields.get(SESSION_ID)));
    if (isNews.test(REQUEST)) note(REQUEST_NOTE, decode(fields.get(REQUEST)));
  }

  private void note(String name, Object value) {
    if (value == null) session.removeNote(name);
    else session.setNote(name, value);
  }

  private static byte[] encode(Object request) {
    if (!(request instanceof SavedRequest)) return null;
    try {
      return CODEC.encode(request);
    } catch (IOException error) {
      LOG.warn(Problem.SM_TOMCAT_LOGIN_REQUEST.message(error));
      return null;
    }
  }

  private static Object decode(byte[] request) {
    try {
      return request == null ? null : CODEC.decode(REQUEST, request);
    } catch (IOException | ClassNotFoundException | RuntimeException error) {
      LOG.warn(Problem.SM_TOMCAT_LOGIN_REQUEST.message(error));
      return null;
    }
  }

  private static byte[] bytesOf(Object note) {
    return note == null ? null : note.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static String textOf(byte[] field) {
    return field == null ? null : new String(field, StandardCharsets.UTF_8);
  }
}
