// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.node.settings.ConfigSource;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * The immutable arguments of {@link QuorateClient#switchBackend}. The replicas validate the backend
 * and its settings, so the client does not need the backend on its class path.
 *
 * <pre>{@code
 * client.switchBackend(BackendSwitchOptions.to("raft", Path.of("new.conf")).withDryRun(true));
 * }</pre>
 */
public final class BackendSwitchOptions {
  private final BackendSpec target;
  private final boolean hasSettings;
  private final boolean dryRun;
  private final boolean force;

  private BackendSwitchOptions(
      BackendSpec target, boolean hasSettings, boolean dryRun, boolean force) {
    this.target = target;
    this.hasSettings = hasSettings;
    this.dryRun = dryRun;
    this.force = force;
  }

  /**
   * Selects a backend with its default settings. A group that already uses this backend keeps its
   * current settings.
   */
  public static BackendSwitchOptions to(String backend) {
    return new BackendSwitchOptions(
        new BackendSpec(Objects.requireNonNull(backend, "backend"), ""), false, false, false);
  }

  /**
   * Selects a backend with the settings from its section of a configuration file. The rest of the
   * file is ignored, including {@code quorate.backend}.
   *
   * @throws io.quorate.node.config.ConfigurationException if the file cannot be read or parsed
   */
  public static BackendSwitchOptions to(String backend, Path file) {
    return new BackendSwitchOptions(
        BackendSpecs.target(backend, ConfigSource.read(file, Map.of())), true, false, false);
  }

  /**
   * Like {@link #to(String, Path)}, but takes settings such as {@code s3.bucket} from a builder.
   */
  public static BackendSwitchOptions to(String backend, ConfigBuilder settings) {
    return new BackendSwitchOptions(
        BackendSpecs.target(backend, settings.values()), true, false, false);
  }

  /** Returns a copy that only runs the checks, without taking trial snapshots. */
  public BackendSwitchOptions withDryRun(boolean enabled) {
    return new BackendSwitchOptions(target, hasSettings, enabled, force);
  }

  /**
   * Returns a copy that proceeds even if some members are unreachable. The reachable voters must
   * still form a quorum of the new backend.
   */
  public BackendSwitchOptions withForce(boolean enabled) {
    return new BackendSwitchOptions(target, hasSettings, dryRun, enabled);
  }

  BackendSpec target() {
    return target;
  }

  boolean isDryRun() {
    return dryRun;
  }

  boolean isForced() {
    return force;
  }

  /** Returns true if a group that uses the given backend does not need this switch. */
  boolean isSatisfiedBy(BackendSpec backend) {
    try {
      return hasSettings
          ? BackendSpecs.isEquivalent(target, backend)
          : target.name().equals(backend.name());
    } catch (IllegalArgumentException e) {
      return false; // The replicas report invalid settings when they check the switch.
    }
  }
}
