// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static io.quorate.s3.scenario.S3ScenarioTestBase.recordRequests;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import io.quorate.s3.guice.TestConfig;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.objectstore.SimRequest;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The end of a store outage. */
public final class StoreOutageScenariosTest {

  @Test
  void outageDoesNotMultiplyTheRetriesOfAWrite() {
    for (int seed = 1; seed <= 16; seed++) {
      Scenario s = Scenario.of(S3SimBackends.with(S3Config.defaults())).seed(seed).start();
      s.await(s.client(1).get(1));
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

  @Test
  @Tag("full")
  void probesDoNotHideFailingLogWrites() {
    S3Config config = TestConfig.of("step-down-after = 10 s");
    Scenario s = Scenario.of(S3SimBackends.with(config)).nodes(1).seed(7).start();
    s.await(s.client(1).get(1));
    s.run(Duration.ofSeconds(2));
    s.bucket().faults().outageBegins();
    s.run(Duration.ofSeconds(30));
    s.bucket().faults().fill();
    s.bucket().faults().outageEnds();
    for (int i = 0; i < 2; i++) {
      Pending read = s.client(5).get(1);
      s.run(Duration.ofSeconds(20));
      assertThat(read.succeeded()).isTrue();
    }

    s.bucket().hold(sent -> sent.request().mutates() && !sent.key().contains("/probe/"), 1_000);
    s.client(1).put(1, 2);
    s.run(Duration.ofSeconds(1));
    s.bucket().faults().empty();
    s.run(Duration.ofSeconds(60));
    assertThat(s.cluster().leader()).as("a leader that cannot append").isNull();
  }

  private static int mostRetries(Scenario s) {
    s.run(Duration.ofSeconds(5));
    var sent = recordRequests(s, SimRequest::mutates);
    s.run(Duration.ofSeconds(150));
    Map<String, Integer> writes = new HashMap<>();
    sent.forEach(request -> writes.merge(request.node() + request.key(), 1, Integer::sum));
    return Collections.max(writes.values());
  }
}
