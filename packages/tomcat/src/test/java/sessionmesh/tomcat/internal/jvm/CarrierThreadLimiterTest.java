package sessionmesh.tomcat.internal.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Task;

/** Java 17 has no virtual threads, so this test makes the call that one would make. */
@ExtendWith(Cleanup.class)
class CarrierThreadLimiterTest {
  @Test
  void callRunsOnAnotherThreadAndPropagatesItsResultOrException() throws Exception {
    assertEquals("session-mesh caller", call(() -> Thread.currentThread().getName()));
    Exception error =
        assertThrows(ExecutionException.class, () -> call(() -> Integer.valueOf("x")));
    assertInstanceOf(NumberFormatException.class, error.getCause().getCause());
  }

  private static Object call(Supplier<?> blocking) throws Exception {
    Class<?> type = Class.forName(CarrierThreadLimiter.class.getName() + "$Call");
    Object call = type.getDeclaredConstructor(Supplier.class).newInstance(blocking);
    return Task.call(() -> type.getDeclaredMethod("await").invoke(call)).result();
  }
}
