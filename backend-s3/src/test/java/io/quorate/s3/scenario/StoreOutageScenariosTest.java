// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static io.quorate.s3.scenario.S3ScenarioTestBase.recordRequests;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The end of a store outage, with the default settings. */
public final class StoreOutageScenariosTest {
  private static final Duration RESUME_WITHIN = Duration.ofMillis(1500);

  @Test
  void writesResumeSoonAfterAnOutage() {
    assertResumes(s -> s.client(1).put(1, 2));
  }

  @Test
  void readsResumeSoonAfterAnOutage() {
    assertResumes(s -> s.client(1).get(1));
  }

  private static void assertResumes(Function<Scenario, Pending> call) {
    for (int seed = 1; seed <= 16; seed++) {
      Scenario s = start(seed);
      s.puts(1, seed % 2 == 0 ? 1 : 40, 0); // Hedging starts after 20 writes.
      s.bucket().faults().outageBegins();
      Pending waiting = call.apply(s);
      s.run(Duration.ofMillis(500L * seed));
      s.bucket().faults().outageEnds();

      s.run(RESUME_WITHIN);

      assertThat(waiting.succeeded()).as("resumed in time with seed %s", seed).isTrue();
      s.check();
    }
  }

  @Test
  void writeThatWasStoredBeforeTheOutageIsReadBackAtOnce() {
    assertResumes(s -> {
      s.bucket().faults().outageEnds();
      s.bucket().faults().loseNextAnswer();
      Pending write = s.client(1).put(1, 2);
      s.run(Duration.ofMillis(5));
      s.bucket().faults().outageBegins();
      return write;
    });
  }

  @Test
  void writesResumeSoonIfTheStoreThrottlesAfterAnOutage() {
    for (int seed = 1; seed <= 8; seed++) {
      Scenario s = start(seed);
      s.puts(1, 40, 0);
      s.bucket().faults().outageBegins();
      Pending write = s.client(1).put(1, 2);
      s.run(Duration.ofSeconds(5));
      s.bucket().faults().outageEnds();
      s.bucket().faults().throttle(1);
      s.run(Duration.ofMillis(800));
      s.bucket().faults().throttle(0);

      s.run(RESUME_WITHIN);

      assertThat(write.succeeded()).as("resumed in time with seed %s", seed).isTrue();
    }
  }

  @Test
  void throttlingStoreGetsNoProbes() {
    Scenario s = start(1);
    var probes = recordProbes(s);
    s.bucket().faults().throttle(1);

    for (int client = 1; client <= 40; client++) {
      s.client(client).put(1, client);
      s.run(Duration.ofMillis(200));
    }

    assertThat(probes).as("probes").isEmpty();
  }

  @Test
  void outageDoesNotMultiplyTheRetriesOfAWrite() {
    for (int seed = 1; seed <= 16; seed++) {
      Scenario s = start(seed);
      s.bucket().faults().fill();
      s.client(1).put(1, 2);
      int before = mostRetries(s);

      s.bucket().faults().outageBegins();
      s.client(2).get(1);
      s.run(Duration.ofMillis(500 + 100L * seed));
      s.bucket().faults().outageEnds();

      assertThat(mostRetries(s)).as("retries with seed %s", seed).isLessThan(before * 3 / 2);
    }
  }

  private static int mostRetries(Scenario s) {
    s.run(Duration.ofSeconds(5));
    var sent = recordRequests(s, SimRequest::mutates);
    s.run(Duration.ofSeconds(150));
    Map<String, Integer> writes = new HashMap<>();
    sent.forEach(request -> writes.merge(request.node() + request.key(), 1, Integer::sum));
    return Collections.max(writes.values());
  }

  @Test
  void idleGroupSendsNoProbes() {
    Scenario s = start(1);
    s.run(Duration.ofSeconds(11));
    var probes = recordProbes(s);

    s.bucket().faults().outageBegins();
    s.run(Duration.ofSeconds(15));

    assertThat(probes).as("probes").isEmpty();
  }

  private static Scenario start(int seed) {
    Scenario s = Scenario.of(S3SimBackends.with(S3Config.defaults())).nodes(3).seed(seed).start();
    s.await(s.client(1).get(1));
    return s;
  }

  private static List<SimRequest> recordProbes(Scenario s) {
    return recordRequests(s, sent -> sent.key().endsWith("/.reachable"));
  }
}
