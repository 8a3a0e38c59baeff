// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.quorate.api.NodeId;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.Quantities;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A configuration that is written in the program instead of a file: the same keys, the same values
 * and the same checks.
 *
 * <pre>{@code
 * ConfigBuilder orders =
 *     QuorateConfig.builder()
 *         .set("group", "orders")
 *         .set("backend", "raft")
 *         .set("data-dir", folder)
 *         .set("sessions.expire-after", Duration.ofDays(1))
 *         .member("n1", "10.0.0.1:7400")
 *         .member("n2", "10.0.0.2:7400")
 *         .member("n3", "10.0.0.3:7400");
 * QuorateNode node = QuorateNode.start(orders.node("n1"), new Orders());
 * QuorateClient client = QuorateClient.connect(orders.clients());
 * }</pre>
 *
 * <p>System properties and the environment change nothing of it. Not safe for several threads.
 */
public final class ConfigBuilder {
  private final Map<String, String> settings = new LinkedHashMap<>();

  ConfigBuilder() {}

  /**
   * Gives a setting its value.
   *
   * @param key as in a file, below {@code quorate}: {@code raft.pre-vote}
   * @param value a {@link Duration}, or anything whose text is as in a file: {@code true}, {@code
   *     7}, {@code "64 MiB"}, a path
   */
  public ConfigBuilder set(String key, Object value) {
    try {
      List<String> unused = ConfigUtil.splitPath(key);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "\"" + key + "\" is no key: they are such as raft.pre-vote", e);
    }
    settings.put(key, value instanceof Duration time ? Quantities.format(time) : value.toString());
    return this;
  }

  /**
   * Names a member of the group.
   *
   * @param address host and port, such as {@code 10.0.0.1:7400}
   */
  public ConfigBuilder member(String node, String address) {
    return set(ConfigUtil.joinPath("members", NodeId.of(node).value()), address);
  }

  /**
   * The configuration of one of the members.
   *
   * @throws ConfigurationException with everything that is wrong with it
   */
  public QuorateConfig node(String node) {
    return new ConfigReader(values()).node(NodeId.of(node));
  }

  /**
   * The configuration of a replica that is to join the group, which runs already. It waits until
   * the group takes it in, as one that was started with {@code serve --join}.
   *
   * @param address where it listens: host and port
   * @throws ConfigurationException with everything that is wrong with it
   */
  public QuorateConfig joining(String node, String address) {
    return new ConfigReader(values()).newcomer(NodeId.of(node), Endpoint.parse(address));
  }

  /**
   * What clients of the group have to know.
   *
   * @throws ConfigurationException with everything that is wrong with it
   */
  public GroupConfig clients() {
    return ConfigReader.group(values());
  }

  /** Returns an immutable copy of the settings. */
  Config values() {
    return ConfigSource.values(settings);
  }
}
