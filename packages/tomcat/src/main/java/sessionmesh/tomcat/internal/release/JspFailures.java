package sessionmesh.tomcat.internal.release;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Request;
import org.apache.catalina.core.StandardContext;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.request.Exchange;

/**
 * Notices that a JSP has failed and shows its {@code errorPage}. If the JSP has filled its buffer
 * by then, Jasper appends that page, and the status stays 200. The only trace is a request
 * attribute, which Jasper removes again, so this is a {@code ServletRequestAttributeListener}. It
 * is a proxy, because the interface's package depends on Tomcat's version.
 */
final class JspFailures implements InvocationHandler {
  private static final Log LOG = LogFactory.getLog(JspFailures.class);
  private static final String FAILED_NOTE = "sessionmesh.jspFailed";

  private final Method nameOfEvent;
  private final String attribute;

  private JspFailures(Method nameOfEvent, String attribute) {
    this.nameOfEvent = nameOfEvent;
    this.attribute = attribute;
  }

  /** Call it after each start, because a stop removes the listeners. */
  static void watch(Context context) {
    if (!(context instanceof StandardContext)) return;
    try {
      Class<?> api = Context.class.getMethod("getServletContext").getReturnType();
      String prefix = api.getName().replace("ServletContext", "");
      ClassLoader loader = api.getClassLoader();
      Class<?> event = Class.forName(prefix + "ServletRequestAttributeEvent", false, loader);
      Class<?>[] types = {Class.forName(prefix + "ServletRequestAttributeListener", false, loader)};
      JspFailures handler =
          new JspFailures(event.getMethod("getName"), prefix + "jsp.jspException");
      ((StandardContext) context)
          .addApplicationEventListener(Proxy.newProxyInstance(loader, types, handler));
    } catch (ReflectiveOperationException error) {
      LOG.warn(Problem.SM_TOMCAT_INTERNALS.message(error));
    }
  }

  /** An error page that has set another status, such as 404, has said what happened. */
  static boolean isHiddenIn(Request request) {
    return request.getNote(FAILED_NOTE) != null && request.getResponse().getStatus() == 200;
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    if (method.getDeclaringClass() == Object.class) return method.invoke(this, arguments);
    if ("attributeAdded".equals(method.getName())
        && attribute.equals(nameOfEvent.invoke(arguments[0]))) {
      Request request = Exchange.currentRequest();
      if (request != null) request.setNote(FAILED_NOTE, true);
    }
    return null;
  }
}
