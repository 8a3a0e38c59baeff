// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.NodeId;
import io.quorate.bench.Launcher;
import io.quorate.node.QuorateConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** Options that load the configuration of a group that need not be running. */
public final class ConfigFileOptions extends CommandPart {

  @Option(
      names = "--config",
      required = true,
      paramLabel = "<file>",
      description = "The group's configuration file (HOCON).")
  private Path file;

  @Option(
      names = "--set",
      paramLabel = "<key=value>",
      description = "Override a configuration setting. Can be repeated.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  public Path file() {
    return file;
  }

  public Map<String, String> overrides() {
    return overrides;
  }

  /** Returns these options for a command line that the user is asked to run. */
  public String arguments() {
    StringBuilder text = new StringBuilder("--config " + Launcher.quote(file.toString()));
    overrides.forEach(
        (key, value) -> text.append(" --set ").append(Launcher.quote(key + "=" + value)));
    return text.toString();
  }

  /** Loads the configuration of a replica, and prints its warnings. */
  public QuorateConfig load(NodeId node) {
    QuorateConfig config = QuorateConfig.load(file, node, overrides);
    config.warnings().forEach(this::warn);
    return config;
  }
}
