// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Builds the replica's configuration from Spring properties. Quorate validates the settings. */
final class QuorateProperties {
  private static final String PREFIX = "quorate.settings";
  private static final List<String> LIST_KEYS =
      List.of("access.read", "access.write", "access.operate");

  private QuorateProperties() {}

  static QuorateConfig read(Environment environment) {
    return read(environment, "");
  }

  /** Returns the configuration of a group whose name is the configured one plus a suffix. */
  static QuorateConfig read(Environment environment, String groupSuffix) {
    Binder binder = Binder.get(environment);
    Map<String, Object> settings =
        new TreeMap<>(
            binder.bind(PREFIX, Bindable.mapOf(String.class, String.class)).orElseGet(Map::of));
    // Bind each list separately, because Spring's map binding merges list elements from all
    // property sources by index. Otherwise, overriding an access list with a shorter one would not
    // revoke the omitted clients' access.
    for (String key : LIST_KEYS) {
      settings.keySet().removeIf(name -> name.replaceFirst("\\.\\d+$", "").equals(key));
      binder
          .bind(PREFIX + "." + key, Bindable.listOf(String.class))
          .ifBound(names -> settings.put(key, names));
    }
    settings.computeIfPresent("group", (key, name) -> name + groupSuffix);
    ConfigBuilder builder = QuorateConfig.builder();
    settings.forEach(builder::set);
    return builder.node(environment.getRequiredProperty("quorate.node"));
  }
}
