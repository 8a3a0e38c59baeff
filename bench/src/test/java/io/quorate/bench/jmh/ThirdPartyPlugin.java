// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import com.google.inject.Module;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.raft.guice.RaftPlugin;

/**
 * A plugin that registers Raft under a different name, to test that the benchmarks discover
 * third-party backends.
 */
public final class ThirdPartyPlugin implements BackendPlugin {
  @Override
  public String name() {
    return "acme";
  }

  @Override
  public Module configure(ConfigSection section) {
    return new RaftPlugin().configure(section);
  }
}
