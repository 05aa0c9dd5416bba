package sessionmesh.tomcat.internal.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which classes a codec writes and reads, when no signature vouches for them. */
class ClassAllowListTest {
  private static final ClassLoader LOADER = ClassAllowListTest.class.getClassLoader();
  private static final String OWN = ClassAllowListTest.class.getName();

  private final AttributeCodec open = codecOf(OWN, false, LOADER);
  private final AttributeCodec closed = codecOf("", false, LOADER);

  private record Cart() implements Serializable {}

  private record Member(String getName, Object badge) implements Principal, Serializable {}

  interface Service {}

  private record Handler() implements InvocationHandler, Serializable {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
      return "served";
    }
  }

  @ParameterizedTest
  @CsvSource({
    "java.lang.String, true",
    "[[I, true",
    "java.util.HashMap, true",
    "java.io.IOException, true",
    "shop.Cart, true",
    "[Lshop.cart.Line;, true",
    "blog.Post$Draft, true",
    "java.util.logging.Level, false",
    "java.net.URL, false",
    "[Ljava.net.URL;, false",
    "javax.naming.NamingException, false",
    "shopping.Cart, false",
    "blog.Poster, false"
  })
  void checksAClassNameWithoutLoadingTheClass(String name, boolean isAllowed) {
    assertEquals(isAllowed, new ClassAllowList("shop.*, blog.Post *", false).allows(name));
  }

  @Test
  void disallowedElementClassIsRejectedWhenSerializingAndDeserializing() throws Exception {
    List<Cart> carts = new ArrayList<>(List.of(new Cart()));
    byte[] bytes = open.encode(carts);
    assertEquals(carts, open.decode("x", bytes));
    assertRefuses(Cart.class, () -> closed.encode(carts));
    assertRefuses(Cart.class, () -> closed.decode("x", bytes));
  }

  @Test
  void disallowedClassIsRejectedBeforeClassLoading() {
    AttributeCodec without = codecOf("", false, ClassLoader.getPlatformClassLoader());
    assertRefuses(Cart.class, () -> without.decode("x", open.encode(new Cart())));
  }

  @Test
  void wildcardWithoutAKeyAllowsNoAdditionalClass() {
    assertRefuses(
        Cart.class, () -> codecOf("*", false, LOADER).decode("x", open.encode(new Cart())));
  }

  @Test
  void onlyClassesOfTheWebappClassLoaderCountAsApplicationClasses() throws Exception {
    byte[] bytes = open.encode(new Cart());
    assertEquals(new Cart(), codecOf("", true, LOADER).decode("x", bytes));
    assertRefuses(
        Cart.class, () -> codecOf("", true, new ClassLoader(LOADER) {}).decode("x", bytes));
  }

  @Test
  void anyPrincipalClassIsAllowedInALoginButItsFieldsAreStillChecked() throws Exception {
    AttributeCodec logins = closed.forPrincipals("shop");
    assertEquals(new Member("ada", 7), logins.copy(new Member("ada", 7)));
    assertRefuses(Member.class, () -> closed.encode(new Member("ada", 7)));
    assertRefuses(Cart.class, () -> logins.decode("x", open.encode(new Member("ada", new Cart()))));
  }

  @Test
  void proxyIsAllowedOnlyIfItsInterfacesAre() throws Exception {
    Object proxy = Proxy.newProxyInstance(LOADER, new Class<?>[] {Service.class}, new Handler());
    assertTrue(open.allows(proxy));
    assertEquals("served", codecOf(OWN, false, new ClassLoader(LOADER) {}).copy(proxy).toString());
    AttributeCodec onlyHandler = codecOf(Handler.class.getName(), false, LOADER);
    assertFalse(onlyHandler.allows(proxy));
    assertRefuses(Service.class, () -> onlyHandler.encode(proxy));
    assertRefuses(Service.class, () -> onlyHandler.decode("x", open.encode(proxy)));
  }

  private static void assertRefuses(Class<?> type, Executable call) {
    assertEquals(
        type.getName(), assertThrows(AttributeCodec.NotAllowedException.class, call).classname);
  }

  private static AttributeCodec codecOf(String allow, boolean allowsOwn, ClassLoader loader) {
    return new AttributeCodec(new ClassAllowList(allow, allowsOwn), List.of(), "shop", loader);
  }
}
