// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;

import io.quorate.bench.StoredValues.OmitEmpty;
import io.quorate.bench.StoredValues.OmitNull;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.CustomWorkloadSpec;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.node.GroupConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The command-line options in {@link Results}, except the one that the sweep varies. */
record ResultOptions(
    List<String> backends,
    @OmitNull @Nullable Integer replicas,
    String layout,
    String durability,
    String consistency,
    double warmupSeconds,
    double durationSeconds,
    @OmitNull @Nullable Integer clients,
    long ratePerSecond,
    @OmitNull @Nullable Integer payloadBytes,
    int readPercent,
    int keys,
    String fault,
    int repeat,
    long seed,
    String s3,
    String s3Latency,
    String callers,
    @OmitEmpty int connections,
    @OmitEmpty String otherBuild,
    @OmitEmpty boolean autoWarmup,
    @OmitEmpty double applyMillis,
    @OmitEmpty double rttMillis,
    @OmitNull @Nullable String runningGroup,
    @OmitNull @Nullable String stateMachine,
    @OmitNull @Nullable String commands,
    @OmitNull @Nullable String queries,
    @OmitEmpty String setup,
    Map<String, String> settings) {

  static ResultOptions of(ParameterSweep sweep) {
    CompareOptions options = sweep.points().getFirst();
    String swept = sweep.option();
    GroupConfig group = options.runningGroup();
    CustomWorkloadSpec machine = options.customMachine();
    Map<String, String> settings = new LinkedHashMap<>(options.settings());
    if (swept.equals("linger")) {
      settings.remove(ParameterSweep.LINGER_KEY);
    }
    return new ResultOptions(
        options.backends(),
        swept.equals("replicas") ? null : options.replicas(),
        name(options.mode().layout()),
        name(options.mode().durability()),
        options.mode().reads(),
        round(options.warmup().toNanos() / 1e9),
        round(options.duration().toNanos() / 1e9),
        swept.equals("clients") ? null : options.clients(),
        options.ratePerSecond(),
        swept.equals("payload") ? null : options.payloadBytes(),
        options.readPercent(),
        options.keys(),
        options.fault().optionValue(),
        options.repeat(),
        options.seed(),
        Objects.toString(options.store().url(), "embedded"),
        name(options.store().latency()),
        name(options.mode().callers()),
        options.mode().connections(),
        options.mode().otherBuild(),
        options.autoWarmup(),
        round(options.mode().applyNanos() / 1e6),
        round(options.roundTrip().toNanos() / 1e6),
        group == null ? null : group.group().toString(),
        machine == null ? null : machine.machineClass(),
        machine == null ? null : machine.commandsClass(),
        machine == null ? null : machine.queriesClass(),
        machine == null ? "" : machine.setupClass(),
        settings);
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
