// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.quorate.api.NodeId;
import io.quorate.core.group.Addresses;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.Quantities;
import io.quorate.node.settings.ConfigSource;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds a configuration in code. Keys, values and validation are the same as for a file.
 *
 * <pre>{@code
 * ConfigBuilder orders =
 *     QuorateConfig.builder()
 *         .set("group", "orders")
 *         .set("backend", "raft")
 *         .set("data-dir", directory)
 *         .set("sessions.expire-after", Duration.ofDays(1))
 *         .set("tls.certificate", "tls/node.pem")
 *         .set("tls.key", "tls/node.key")
 *         .set("tls.authority", "tls/authority.pem")
 *         .member("n1", "10.0.0.1:7400")
 *         .member("n2", "10.0.0.2:7400")
 *         .member("n3", "10.0.0.3:7400");
 * QuorateNode node = QuorateNode.start(orders.node("n1"), new Orders());
 * QuorateClient client = QuorateClient.connect(orders.clients());
 * }</pre>
 *
 * <p>System properties and environment variables are ignored. This class is not thread-safe.
 */
public final class ConfigBuilder {
  /** An element of a list. Members and tokens may have numbers as names. */
  private static final Pattern ELEMENT =
      Pattern.compile(
          "(?!(?:members|access\\.tokens)\\.\\d+$)(.+)(?:\\.(\\d{1,9})|\\[(\\d{1,9})])");

  private static final String ROOT_PREFIX = ConfigSource.ROOT + ".";

  private final Map<String, String> settings = new LinkedHashMap<>();

  ConfigBuilder() {}

  /**
   * Sets a configuration value.
   *
   * @param key the key relative to {@code quorate}, such as {@code raft.pre-vote}
   * @param value a {@link Duration}, a {@link Collection} of names, or any object whose string form
   *     is valid in a file, such as {@code true}, {@code 7}, {@code "64 MiB"} or a path
   */
  public ConfigBuilder set(String key, Object value) {
    try {
      var _ = ConfigUtil.splitPath(key);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "\"" + key + "\" is not a valid key. Use a dotted path such as 'raft.pre-vote'", e);
    }
    settings.put(
        relative(key),
        switch (value) {
          case Duration time -> Quantities.format(time);
          case Collection<?> names -> joinNames(key, names);
          default -> value.toString();
        });
    return this;
  }

  /**
   * Sets flat properties, such as those of a framework, or a {@link Properties} with its defaults.
   * The keys {@code leader.preferred[0]} and {@code leader.preferred.0} are elements of a list,
   * which replaces the whole list of an earlier call.
   */
  public ConfigBuilder setAll(Map<?, ?> properties) {
    Map<String, Object> flat = flatten(properties);
    Map<String, SortedMap<Integer, Object>> lists = new TreeMap<>();
    flat.forEach((key, value) -> {
      Matcher element = ELEMENT.matcher(key);
      if (!element.matches()) {
        set(key, value);
        return;
      }
      String list = element.group(1);
      int index = Integer.parseInt(element.group(element.group(2) == null ? 3 : 2));
      if (lists.computeIfAbsent(list, _ -> new TreeMap<>()).put(index, value) != null
          || flat.containsKey(list)) {
        throw setTwice(list);
      }
    });
    lists.forEach((key, elements) -> set(key, elements.values()));
    return this;
  }

  /** Returns all values by their relative keys. The map of a Properties omits its defaults. */
  private static Map<String, Object> flatten(Map<?, ?> properties) {
    Map<String, Object> flat = new LinkedHashMap<>();
    properties.forEach((key, value) -> {
      if (flat.put(relative(key.toString()), value) != null) {
        throw setTwice(relative(key.toString()));
      }
    });
    if (properties instanceof Properties layered) {
      for (Object name : Collections.list(layered.propertyNames())) {
        String key = name.toString();
        String value = layered.getProperty(key);
        if (value != null) {
          flat.putIfAbsent(relative(key), value);
        } else if (!flat.containsKey(relative(key))) {
          throw new IllegalArgumentException(
              "the default of " + key + " is not a string. Set it with Properties.setProperty");
        }
      }
    }
    return flat;
  }

  private static String relative(String key) {
    return key.startsWith(ROOT_PREFIX) ? key.substring(ROOT_PREFIX.length()) : key;
  }

  private static IllegalArgumentException setTwice(String key) {
    return new IllegalArgumentException(key + " is set in two ways. Remove one of them");
  }

  private static String joinNames(String key, Collection<?> values) {
    List<String> names = values.stream().map(Object::toString).toList();
    for (String name : names) {
      if (name.isBlank() || name.contains(",")) {
        throw new IllegalArgumentException(
            key
                + " contains the invalid name \""
                + name
                + "\". Use non-empty names without commas");
      }
    }
    return String.join(",", names);
  }

  /**
   * Adds a member of the group.
   *
   * @param address the host and port, such as {@code 10.0.0.1:7400}
   * @throws IllegalArgumentException if the member already has another address
   */
  public ConfigBuilder member(String node, String address) {
    String key = ConfigUtil.joinPath("members", NodeId.of(node).value());
    if (!Addresses.normalize(settings.getOrDefault(key, address))
        .equals(Addresses.normalize(address))) {
      throw new IllegalArgumentException(
          "%s already has the address %s. Give each member its own name, or replace the address with set"
              .formatted(node, settings.get(key)));
    }
    return set(key, address);
  }

  /**
   * Builds the configuration of one member.
   *
   * @throws ConfigurationException if the configuration is invalid
   */
  public QuorateConfig node(String node) {
    return new ConfigReader(values()).readNode(NodeId.of(node));
  }

  /**
   * Builds the configuration of a replica that joins a running group. As with {@code serve --join},
   * the replica waits until it is added to the group.
   *
   * @param address the host and port to listen on
   * @throws ConfigurationException if the configuration is invalid
   */
  public QuorateConfig joining(String node, String address) {
    return new ConfigReader(values()).readJoiningNode(NodeId.of(node), Endpoint.parse(address));
  }

  /**
   * Builds the configuration for clients of the group.
   *
   * @throws ConfigurationException if the configuration is invalid
   */
  public GroupConfig clients() {
    return ConfigReader.readGroup(values());
  }

  /** Returns an immutable copy of the settings. */
  Config values() {
    return ConfigSource.fromValues(settings);
  }
}
