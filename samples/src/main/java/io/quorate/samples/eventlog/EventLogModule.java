// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import com.google.inject.AbstractModule;
import com.google.inject.Provides;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateModule;
import jakarta.inject.Singleton;
import java.nio.file.Path;

/**
 * Binds one replica of an {@link EventLog}. The application starts the {@code QuorateNode} and
 * injects an {@link EventLogClient}. At the end it closes the node, and then the {@code EventLog}.
 *
 * <p>A process without a replica installs {@code
 * QuorateClientModule.builder(group).stateMachine(EventLog.class).build()} instead.
 */
public final class EventLogModule extends AbstractModule {
  private final QuorateConfig config;
  private final Path stateDirectory;

  /** Creates the module. No other replica may use the state directory. */
  public EventLogModule(QuorateConfig config, Path stateDirectory) {
    this.config = config;
    this.stateDirectory = stateDirectory;
  }

  @Override
  protected void configure() {
    install(QuorateModule.builder(config).stateMachine(EventLog.class).build());
  }

  /** A singleton, so that the application closes the instance that the node has used. */
  @Provides
  @Singleton
  EventLog eventLog() {
    return new EventLog(stateDirectory);
  }
}
