// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Module;
import com.google.inject.Stage;
import com.google.inject.matcher.Matchers;
import com.google.inject.spi.ProvisionListener;
import com.google.inject.util.Modules;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.SystemClock;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.fake.FakeStoragePlugin;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StartException;
import io.quorate.node.wiring.ExplicitBindingsModule;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorateNodeTest {
  private static final class EchoStateMachine implements StateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }

  private final QuorateConfig config = TestConfigs.with("");

  @Test
  void closesStorageIfPortIsInUse() {
    int before = FakeStoragePlugin.open;

    assertThatThrownBy(() -> QuorateNode.start(config, new EchoStateMachine()))
        .isInstanceOf(StartException.class)
        .hasMessage("the port 127.0.0.1:7101 is in use by another process");

    assertThat(FakeStoragePlugin.open).isEqualTo(before);
  }

  /** Wraps the fake backend and requires an object store. */
  private record ObjectStoreBackend(Backend fake) implements Backend {
    @Override
    public Needs needs() {
      return new Needs(true, 0, 0, 10, false);
    }

    @Override
    public String name() {
      return "remote";
    }

    @Override
    public ReplicaCore core(Seat seat) {
      return fake.core(seat);
    }

    @Override
    public MessageCodec codec() {
      return fake.codec();
    }
  }

  private QuorateConfig with(Module... others) {
    List<Module> plugins = new ArrayList<>(config.plugins());
    Backend backend = new ObjectStoreBackend(ReplicaPlugins.of(config).backend());
    plugins.set(0, binder -> binder.bind(Backend.class).toInstance(backend));
    plugins.addAll(List.of(others));
    return withPlugins(plugins);
  }

  private QuorateConfig withPlugins(List<Module> plugins) {
    return new QuorateConfig(
        config.node(), config.groupConfig(), config.replica(), config.document(), plugins, 1);
  }

  @Test
  void rejectsBackendWithoutRequiredObjectStore() {
    int before = FakeStoragePlugin.open;

    assertThatThrownBy(() -> QuorateNode.start(with(), new EchoStateMachine()))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage("the remote backend requires an object store, but its plugin provides none");

    assertThat(FakeStoragePlugin.open).isEqualTo(before);
  }

  @Test
  void closesObjectStoreIfStartFails() {
    List<String> calls = new ArrayList<>();
    ObjectStore store =
        new ObjectStore() {
          @Override
          public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
            calls.add("submit");
          }

          @Override
          public void close() {
            calls.add("close");
          }
        };
    ObjectStorage storage =
        (group, node) -> {
          calls.add("open " + group + " " + node);
          return store;
        };

    assertThatThrownBy(() ->
            QuorateNode.start(
                with(binder -> binder.bind(ObjectStorage.class).toInstance(storage)),
                new EchoStateMachine()))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("is in use by another process");

    assertThat(calls).containsExactly("open orders n1", "close");
  }

  @Test
  void constructorBindsNodeAndLog() {
    Injector injector =
        Guice.createInjector(
            new ExplicitBindingsModule(), new QuorateModule(config, new EchoStateMachine()));

    QuorateNode node = injector.getInstance(QuorateNode.class);

    assertThat(node).isSameAs(injector.getInstance(QuorateNode.class));
    assertThatThrownBy(node::log).isInstanceOf(Closed.class);
    assertThat(injector.getInstance(ReplicatedLog.class).openSession()).isCompletedExceptionally();
  }

  @Test
  void constructorAllowsBackendOverride() {
    Backend replacement = ReplicaPlugins.of(config).backend();
    Module replica =
        Modules.override(new QuorateModule(config, new EchoStateMachine()))
            .with(binder -> binder.bind(Backend.class).toInstance(replacement));

    assertThat(Guice.createInjector(replica).getInstance(Backend.class)).isSameAs(replacement);
  }

  @Test
  void constructorAllowsCustomClockBinding() {
    Clock clock = new SystemClock();
    Module own = binder -> binder.bind(Clock.class).toInstance(clock);

    Injector injector =
        Guice.createInjector(new QuorateModule(config, new EchoStateMachine()), own);

    assertThat(injector.getInstance(Clock.class)).isSameAs(clock);
  }

  @Test
  void provisionListenerCanStartNode() {
    ProvisionListener starter =
        new ProvisionListener() {
          @Override
          public <T> void onProvision(ProvisionInvocation<T> invocation) {
            if (invocation.provision() instanceof QuorateNode node) {
              node.start();
            }
          }
        };
    Module lifecycle = binder -> binder.bindListener(Matchers.any(), starter);
    Module replica = new QuorateModule(config, new EchoStateMachine());

    // The fake network reports every port as in use, so this error proves that start() was called.
    assertThatThrownBy(() -> Guice.createInjector(lifecycle, replica))
        .hasCauseInstanceOf(StartException.class)
        .hasMessageContaining("is in use");
  }

  @Test
  void toolStageCreatesNothing() {
    Module replica =
        QuorateModule.builder(Path.of("missing.conf"), "n1")
            .stateMachine(Key.get(StateMachine.class))
            .build();
    Module failing =
        binder ->
            binder
                .bind(StateMachine.class)
                .toProvider(() -> {
                  throw new AssertionError("the state machine was created");
                });

    Injector injector = Guice.createInjector(Stage.TOOL, replica, failing);

    assertThat(injector.getBindings()).containsKey(Key.get(ReplicatedLog.class));
  }

  @Test
  void builderRejectsMissingAndDuplicateComponents() {
    QuorateModule.Builder builder =
        QuorateModule.builder(config).effect("mail", (payload, attempt) -> null);

    assertThatThrownBy(builder::build).hasMessageContaining("has no state machine");
    assertThatThrownBy(() -> builder.effect("mail", (payload, attempt) -> null))
        .hasMessage("a handler is already registered for effects of type mail");
    assertThatThrownBy(
            () -> builder.stateMachine(EchoStateMachine.class).stateMachine(new EchoStateMachine()))
        .hasMessage("the state machine is already set");
  }

  @Test
  void reportsMissingBindingBeforeStart() {
    QuorateConfig without = withPlugins(List.of());

    assertThatThrownBy(
            () -> Guice.createInjector(new QuorateModule(without, new EchoStateMachine())))
        .isInstanceOf(CreationException.class)
        .hasMessageContaining("Backend is not explicitly bound");
  }
}
