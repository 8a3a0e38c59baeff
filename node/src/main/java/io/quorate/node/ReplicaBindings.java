// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Binder;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.PrivateModule;
import com.google.inject.Provider;
import com.google.inject.Scopes;
import com.google.inject.name.Names;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.runtime.SystemClock;
import io.quorate.node.client.NonClosingLog;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.replica.ApplicationComponents;
import io.quorate.node.wiring.GroupBindingKeys;
import io.quorate.node.wiring.TypedLogBindings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The bindings of one replica, which a {@link QuorateModule} installs. */
final class ReplicaBindings extends PrivateModule {
  private final Function<@Nullable String, QuorateConfig> configReader;
  private final GroupBindingKeys keys;
  private final InjectableComponent<StateMachine> stateMachine;
  private final List<Extension<?>> extensions;
  private final boolean bindsTypedLogAndClock;

  /**
   * An effect handler, listener, task or tracer, with the function that registers it with the node.
   */
  record Extension<T>(InjectableComponent<T> component, Registration<T> registration) {
    BiConsumer<NodeBuilder, Provider<QuorateNode>> bind(Binder binder, int number) {
      Provider<T> provider = component.bind(binder, "extension " + number);
      return (builder, node) -> registration.add(builder, provider.get(), node);
    }
  }

  interface Registration<T> {
    void add(NodeBuilder builder, T extension, Provider<QuorateNode> node);
  }

  ReplicaBindings(
      Function<@Nullable String, QuorateConfig> configReader,
      GroupBindingKeys keys,
      InjectableComponent<StateMachine> stateMachine,
      List<Extension<?>> extensions,
      boolean bindsTypedLogAndClock) {
    this.configReader = configReader;
    this.keys = keys;
    this.stateMachine = stateMachine;
    this.extensions = List.copyOf(extensions);
    this.bindsTypedLogAndClock = bindsTypedLogAndClock;
  }

  @Override
  protected void configure() {
    Provider<Injector> injector = getProvider(Injector.class);
    Provider<QuorateConfig> config =
        bindPrivately(
            QuorateConfig.class, () -> BackendModule.read(injector.get(), keys, configReader));
    Provider<QuorateRuntime> runtime =
        bindPrivately(QuorateRuntime.class, () -> QuorateRuntime.boundIn(injector.get()));
    Provider<ReplicaPlugins> plugins = bindPlugins(config, runtime);
    Provider<StateMachine> machine = stateMachine.bind(binder(), "state machine");
    Provider<QuorateNode> node = getProvider(keys.of(QuorateNode.class));
    Provider<ApplicationComponents> application = bindApplication(config, runtime, machine, node);
    Provider<Clock> clock = bindsTypedLogAndClock ? bindClock() : SystemClock::new;

    // The node resolves the application's components only when it starts, so handlers, listeners
    // and tasks can inject the node and its logs without a dependency cycle.
    keys.expose(binder(), QuorateNode.class)
        .toProvider(() ->
            new QuorateNode(
                config.get(), plugins.get(), clock.get(), runtime.get(), application::get))
        .asEagerSingleton();

    keys.expose(binder(), ReplicatedLog.class)
        .toProvider(() -> new NonClosingLog(node.get()::runningLog))
        .in(Scopes.SINGLETON);
    if (bindsTypedLogAndClock) {
      TypedLogBindings.key(keys, stateMachine.key().getTypeLiteral())
          .ifPresent(key ->
              TypedLogBindings.expose(binder(), keys, key, TypedLogBindings.codecsOf(machine)));
    }
  }

  private Provider<Clock> bindClock() {
    keys.expose(binder(), Clock.class).toInstance(new SystemClock());
    return getProvider(keys.of(Clock.class));
  }

  /**
   * Binds each configured component to its own key, and returns a provider of the components with
   * overrides applied.
   */
  private Provider<ReplicaPlugins> bindPlugins(
      Provider<QuorateConfig> config, Provider<QuorateRuntime> runtime) {
    Provider<ReplicaPlugins> configured =
        bindPrivately(
            ReplicaPlugins.class, () -> ReplicaPlugins.of(config.get(), runtime.get().resources()));
    keys.expose(binder(), Backend.class).toProvider(() -> configured.get().backend());
    keys.expose(binder(), StorageEngine.class).toProvider(() -> configured.get().storage());
    keys.expose(binder(), ObjectStorage.class).toProvider(() -> configured.get().objects());
    keys.expose(binder(), Network.class).toProvider(() -> configured.get().network());

    Provider<Backend> backend = getProvider(keys.of(Backend.class));
    Provider<StorageEngine> storage = getProvider(keys.of(StorageEngine.class));
    Provider<ObjectStorage> objects = getProvider(keys.of(ObjectStorage.class));
    Provider<Network> network = getProvider(keys.of(Network.class));
    return () -> {
      Backend actual = backend.get();
      if (!actual.name().equals(configured.get().backend().name())) {
        throw new ConfigurationException(
            ("quorate.backend is %s, but Backend is bound to %s. Select the backend with"
                    + " quorate.backend instead of overriding the Guice binding.")
                .formatted(config.get().backend(), actual.name()));
      }
      return configured.get().with(actual, storage.get(), objects.get(), network.get());
    };
  }

  private Provider<ApplicationComponents> bindApplication(
      Provider<QuorateConfig> config,
      Provider<QuorateRuntime> runtime,
      Provider<StateMachine> machine,
      Provider<QuorateNode> node) {
    keys.expose(binder(), StateMachineRegistration.class)
        .toProvider(() -> new StateMachineRegistration(config.get(), machine.get()))
        .in(Scopes.SINGLETON);
    Provider<StateMachineRegistration> owner = getProvider(keys.of(StateMachineRegistration.class));
    Provider<Injector> injector = getProvider(Injector.class);
    List<BiConsumer<NodeBuilder, Provider<QuorateNode>>> bound = new ArrayList<>();
    for (Extension<?> extension : extensions) {
      bound.add(extension.bind(binder(), bound.size() + 1));
    }
    // Bind eagerly in every Guice stage, so that creating the injector reports wiring errors.
    bind(privateKey(ApplicationComponents.class))
        .toProvider(() -> {
          // Do not request the node here, because that could cause a dependency cycle. A provision
          // listener may start the node, and starting it requires these components.
          owner.get().requireExclusive(injector.get());
          NodeBuilder builder = QuorateNode.builder(config.get(), machine.get());
          bound.forEach(extension -> extension.accept(builder, node));
          return builder.application(runtime.get());
        })
        .asEagerSingleton();
    return getProvider(privateKey(ApplicationComponents.class));
  }

  private <T> Provider<T> bindPrivately(Class<T> type, Provider<T> provider) {
    bind(privateKey(type)).toProvider(provider).in(Scopes.SINGLETON);
    return getProvider(privateKey(type));
  }

  /** Returns a key that cannot conflict with the application's own binding of the type. */
  private static <T> Key<T> privateKey(Class<T> type) {
    return Key.get(type, Names.named(QuorateModule.class.getName()));
  }
}
