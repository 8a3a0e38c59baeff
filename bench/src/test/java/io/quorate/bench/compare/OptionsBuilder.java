// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.TempDirectories;
import io.quorate.s3.endpoint.LatencyModel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** Builds options for tests. The default is a short run of three replicas without a fault. */
public final class OptionsBuilder {
  private final List<String> contenders;
  private Duration warmup = Duration.ZERO;
  private Duration duration = Duration.ofSeconds(1);
  private boolean autoWarmup;
  private int clients = 16;
  private Duration roundTrip = Duration.ZERO;
  private int ratePerSecond;
  private int payloadBytes = 64;
  private int readPercent;
  private int keys = 64;
  private CompareOptions.Fault fault = CompareOptions.Fault.NONE;
  private int repeat = 1;
  private Path report = Path.of("unused");
  private final TreeMap<String, String> settings = new TreeMap<>();
  private BenchmarkRunConfig mode = BenchmarkRunConfig.DEFAULT;

  private OptionsBuilder(List<String> contenders) {
    this.contenders = contenders;
  }

  public static OptionsBuilder of(String... contenders) {
    return new OptionsBuilder(List.of(contenders));
  }

  public OptionsBuilder timing(Duration warmup, Duration duration) {
    this.warmup = warmup;
    this.duration = duration;
    return this;
  }

  public OptionsBuilder autoWarmup() {
    autoWarmup = true;
    return this;
  }

  public OptionsBuilder clients(int clients) {
    this.clients = clients;
    return this;
  }

  public OptionsBuilder ratePerSecond(int ratePerSecond) {
    this.ratePerSecond = ratePerSecond;
    return this;
  }

  public OptionsBuilder payloadBytes(int payloadBytes) {
    this.payloadBytes = payloadBytes;
    return this;
  }

  public OptionsBuilder readPercent(int readPercent) {
    this.readPercent = readPercent;
    return this;
  }

  public OptionsBuilder keys(int keys) {
    this.keys = keys;
    return this;
  }

  public OptionsBuilder fault(CompareOptions.Fault fault) {
    this.fault = fault;
    return this;
  }

  public OptionsBuilder repeat(int repeat) {
    this.repeat = repeat;
    return this;
  }

  public OptionsBuilder report(Path report) {
    this.report = report;
    return this;
  }

  public OptionsBuilder set(String key, String value) {
    settings.put(key, value);
    return this;
  }

  public OptionsBuilder mode(BenchmarkRunConfig mode) {
    this.mode = mode;
    return this;
  }

  public OptionsBuilder callers(BenchmarkRunConfig.CallerMode callers) {
    return mode(
        new BenchmarkRunConfig(mode.layout(), mode.durability(), mode.reads(), callers, 0, 0, ""));
  }

  public OptionsBuilder roundTrip(Duration roundTrip) {
    this.roundTrip = roundTrip;
    return this;
  }

  public CompareOptions options() {
    return new CompareOptions(
        contenders,
        3,
        warmup,
        autoWarmup,
        duration,
        clients,
        ratePerSecond,
        payloadBytes,
        readPercent,
        keys,
        fault,
        repeat,
        1,
        report,
        new CompareOptions.ObjectStoreOptions(
            null, "compare", LatencyModel.NONE, PriceList.builtIn("standard")),
        settings,
        mode,
        new DeploymentOptions(TempDirectories.parent(), roundTrip, null),
        null);
  }
}
