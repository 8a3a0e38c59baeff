// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.effect.RetryLaterException;
import io.quorate.core.port.EffectHost;
import io.quorate.core.runtime.ProcessResources;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThreadPoolEffectExecutorTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Semaphore release = new Semaphore(0);

  @Test
  void blockedHandlerTimesOut() throws InterruptedException {
    begin(
        host((payload, attempt) -> {
          release.acquire();
          return null;
        }),
        Duration.ofMillis(1));
    assertThat(events.take()).isEqualTo("the handler timed out after 1 ms");
  }

  @Test
  void stopInterruptsHandler() throws InterruptedException {
    EffectHost host =
        host((payload, attempt) -> {
          events.add("started");
          try {
            release.acquire();
          } catch (InterruptedException e) {
            events.add("interrupted");
          }
          return null;
        });
    EffectHost.Running call = begin(host, NEVER);
    assertThat(events.take()).isEqualTo("started");
    call.stop();
    assertThat(events.take()).isEqualTo("interrupted");
  }

  @Test
  void requestedDelayIsReported() throws InterruptedException {
    begin(
        host((payload, attempt) -> {
          throw new RetryLaterException("rate limit", Duration.ofMinutes(1));
        }),
        NEVER);
    assertThat(events.take()).isEqualTo("rate limit for PT1M");
  }

  @Test
  void handlersThatIgnoreInterruptsUseLimitedThreads() throws InterruptedException {
    EffectHost host =
        host((payload, attempt) -> {
          events.add("started");
          release.acquireUninterruptibly();
          return null;
        });
    int threads = EffectOptions.DEFAULT.atOnce() + ThreadPoolEffectExecutor.STUCK_CALLS_MAX;
    try {
      for (int i = 0; i < threads; i++) {
        EffectHost.Running call = begin(host, NEVER);
        assertThat(events.take()).isEqualTo("started");
        call.stop();
      }
      begin(host, NEVER);
      assertThat(events.take()).startsWith("72 earlier calls of the handler have not returned");
    } finally {
      release.release(threads);
    }
  }

  private static EffectHost host(EffectHandler handler) {
    return new ThreadPoolEffectExecutor(
        ProcessResources.SHARED,
        Map.of(
            "mail",
            new ThreadPoolEffectExecutor.Registration(
                handler, EffectOptions.DEFAULT, Optional.empty())));
  }

  private EffectHost.Running begin(EffectHost host, Duration timeout) {
    return host.begin(
        "mail",
        new byte[0],
        new Attempt("shop/1.0", 1, 1, false, timeout),
        new RecordingListener());
  }

  private final class RecordingListener implements EffectHost.Listener {
    @Override
    public void done(byte @Nullable [] answer) {
      events.add("done");
    }

    @Override
    public void failed(String reason, boolean permanent) {
      events.add(reason);
    }

    @Override
    public void retryAfter(String reason, Duration delay) {
      events.add(reason + " for " + delay);
    }
  }
}
