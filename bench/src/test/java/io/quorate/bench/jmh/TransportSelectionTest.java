// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import static io.quorate.bench.jmh.BenchmarksTest.runBenchmarks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.guice.TransportPlugins;
import io.quorate.node.config.ConfigurationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a selected transport is measured or refused, but never ignored. */
@Isolated("sets system properties that all benchmarks read")
final class TransportSelectionTest {
  private static final String SETTING = "quorate.pigeon.peer-queue";

  @BeforeAll
  static void isolate() {
    BenchmarksTest.isolate();
  }

  @AfterEach
  void clearProperties() {
    System.clearProperty(TransportPlugins.KEY);
    System.clearProperty(SETTING);
  }

  @Test
  void benchRunsAPluginAsAVariant() {
    System.setProperty(SETTING, "32MiB");
    int before = ThirdPartyTransport.INSTALLED.get();

    var run = runBenchmarks("writeLatency -p backend=raft -p variant=pigeon -wi 0 -i 1 -r 5ms");

    assertThat(run.status()).as(run.err()).isZero();
    assertThat(ThirdPartyTransport.INSTALLED).hasValueGreaterThanOrEqualTo(before + 3);
    assertThat(run.out())
        .contains("pigeon: write latency", "pigeon: a transport plugin", SETTING + " = 32MiB")
        .doesNotContain("gRPC");
  }

  @ParameterizedTest
  @ValueSource(strings = {"writeLatency", "writeLatency -p variant=grpc", "Slab"})
  void benchRefusesAPropertyThatItWouldIgnore(String arguments) {
    System.setProperty(TransportPlugins.KEY, "pigeon");

    var run = runBenchmarks(arguments);

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).hasLineCount(1).contains("transport=pigeon", "-p variant=NAME");
  }

  @Test
  void compareRefusesAPropertyThatItWouldIgnore() {
    System.setProperty(TransportPlugins.KEY, "pigeon");
    var options = new CompareOptions.Builder("raft");

    assertThatThrownBy(() -> ContenderRegistry.check(options.build()))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContainingAll("transport=pigeon", "--set transport=NAME");

    options.settings.put("transport", "pigeon");
    assertThatCode(() -> ContenderRegistry.check(options.build())).doesNotThrowAnyException();
  }
}
