package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test begins with all turns taken. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallLimiterTest {
  private final ManualClock clock = new ManualClock();
  private final CallLimiter limiter = new CallLimiter(clock);
  private final List<CallLimiter.Permit> taken = new ArrayList<>();

  @BeforeEach
  void takeAll() throws IOException {
    while (taken.size() < CallLimiter.CALLS_MAX) taken.add(limiter.acquire(Assertions::fail));
  }

  @Test
  void queuedCallsProceedInArrivalOrder() throws Exception {
    FutureTask<Boolean> first = queue(Assertions::fail, false);
    FutureTask<Boolean> second = queue(Assertions::fail, true);
    assertFalse(first.isDone());
    limiter.release(taken.get(0));
    assertFalse(first.get());
    assertFalse(second.isDone());
    limiter.release(taken.get(1));
    assertTrue(second.get(), "an interrupt is kept for the application");
  }

  @ParameterizedTest(name = "calls of {0} ms, a ping of {1} ms: {2}")
  @CsvSource({"10, 1, true", "100, 10, true", "60, 10, false", "1000, 500, false"})
  void slowCallsReleaseTheirPermitsUnlessTheSidecarItselfIsSlow(
      int callMs, int pingMs, boolean isFreed) throws Exception {
    clock.pass(callMs);
    FutureTask<Boolean> next = queue(() -> clock.pass(pingMs), false);
    assertEquals(isFreed, next.isDone());
    limiter.release(taken.get(0));
    next.get();
  }

  @Test
  void callLeavesTheQueueIfItsPingFails() throws Exception {
    clock.pass(10);
    assertThrows(
        IOException.class,
        () ->
            limiter.acquire(
                () -> {
                  throw new IOException();
                }));
    assertTrue(queue(() -> {}, false).isDone());
  }

  /** Returns when the call waits or has its turn. Its result is its thread's interrupt. */
  private FutureTask<Boolean> queue(CallLimiter.Ping ping, boolean isInterrupted)
      throws InterruptedException {
    FutureTask<Boolean> call =
        new FutureTask<>(
            () -> {
              if (isInterrupted) Thread.currentThread().interrupt();
              limiter.acquire(ping);
              return Thread.interrupted();
            });
    Thread thread = new Thread(call);
    thread.start();
    while (thread.isAlive() && !thread.getState().name().endsWith("WAITING")) thread.join(1);
    return call;
  }
}
