// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import com.google.inject.Module;
import io.quorate.grpc.guice.GrpcTransportPlugin;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.TlsSettings;
import io.quorate.node.plugin.TransportPlugin;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A plugin that registers gRPC under a different name, and counts how often it is installed. */
public final class ThirdPartyTransport implements TransportPlugin {
  static final AtomicInteger INSTALLED = new AtomicInteger();

  @Override
  public String name() {
    return "pigeon";
  }

  @Override
  public Module configure(ConfigSection section, @Nullable TlsSettings tls) {
    Module grpc = new GrpcTransportPlugin().configure(section, tls);
    return binder -> {
      INSTALLED.incrementAndGet();
      binder.install(grpc);
    };
  }
}
