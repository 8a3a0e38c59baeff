// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.guice;

import com.google.inject.AbstractModule;
import com.google.inject.Provides;
import com.google.inject.Singleton;
import io.quorate.core.port.Backend;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.backend.PaxosBackend;

/** Binds the backend. */
final class PaxosBindings extends AbstractModule {
  private final PaxosConfig config;

  PaxosBindings(PaxosConfig config) {
    this.config = config;
  }

  @Provides
  @Singleton
  Backend backend() {
    return new PaxosBackend(config);
  }
}
