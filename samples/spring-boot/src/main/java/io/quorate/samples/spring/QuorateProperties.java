// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import java.util.ArrayDeque;
import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/** Builds the replica's configuration from Spring properties. Quorate validates the settings. */
final class QuorateProperties {
  private static final String PREFIX = "quorate.settings";

  private QuorateProperties() {}

  static QuorateConfig read(Environment environment) {
    return read(environment, "");
  }

  /** Returns the configuration of a group whose name is the configured one plus a suffix. */
  static QuorateConfig read(Environment environment, String groupSuffix) {
    ConfigBuilder builder = QuorateConfig.builder();
    // Bind each source alone, because Spring merges the lists in a map by index. A shorter access
    // list would then not revoke the omitted clients' access.
    var sources = new ArrayDeque<ConfigurationPropertySource>();
    ConfigurationPropertySources.get(environment).forEach(sources::addFirst);
    for (ConfigurationPropertySource source : sources) {
      new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment))
          .bind(PREFIX, Bindable.mapOf(String.class, String.class))
          .ifBound(builder::setAll);
    }
    builder.set("group", environment.getRequiredProperty(PREFIX + ".group") + groupSuffix);
    String node = environment.getRequiredProperty("quorate.node");
    String address = environment.getProperty("quorate.join");
    return address == null ? builder.node(node) : builder.joining(node, address);
  }
}
