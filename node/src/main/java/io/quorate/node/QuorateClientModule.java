// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.PrivateModule;
import com.google.inject.Provider;
import com.google.inject.Scopes;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.Codecs;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.port.Clock;
import io.quorate.core.runtime.SystemClock;
import io.quorate.node.client.NonClosingLog;
import io.quorate.node.plugin.Network;
import io.quorate.node.wiring.GroupBindingKeys;
import io.quorate.node.wiring.TypedLogBindings;
import java.lang.annotation.Annotation;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module for a client of a group whose replicas run elsewhere.
 *
 * <pre>{@code
 * Injector injector = Guice.createInjector(
 *     QuorateClientModule.builder(group).stateMachine(Shop.class).build());
 * }</pre>
 *
 * <p>Binds {@link QuorateClient}, {@link ReplicatedLog} and, if the builder is given a state
 * machine, {@code TypedLog<C, R, Q>}. The client connects on demand and does not need to be
 * started. The application closes the {@code QuorateClient}; closing an injected log does nothing.
 * Tests can override {@link Network} and {@link Clock}.
 */
public final class QuorateClientModule extends PrivateModule {
  private final GroupConfig group;
  private final GroupBindingKeys keys;
  private final ClientSettings settings;
  private final @Nullable TypedLogBinding typed;

  /** The class of a state machine, with its codecs if they can be derived without an instance. */
  private record TypedLogBinding(
      InjectableComponent<?> machine, Optional<? extends Codecs<?, ?, ?>> codecs) {}

  private QuorateClientModule(Builder builder) {
    this.group = builder.group;
    this.keys = builder.keys;
    this.settings = builder.settings;
    this.typed = builder.typed;
  }

  /** Returns a builder for a client of this group. */
  public static Builder builder(GroupConfig group) {
    return new Builder(Objects.requireNonNull(group, "group"));
  }

  @Override
  protected void configure() {
    Provider<Injector> injector = getProvider(Injector.class);
    keys.expose(binder(), Network.class)
        .toProvider(
            () -> QuorateClient.network(group.transport(), QuorateRuntime.boundIn(injector.get())))
        .in(Scopes.SINGLETON);
    keys.expose(binder(), Clock.class).toInstance(new SystemClock());

    Provider<Network> network = getProvider(keys.of(Network.class));

    Provider<Clock> clock = getProvider(keys.of(Clock.class));
    keys.expose(binder(), QuorateClient.class)
        .toProvider(() ->
            new QuorateClient(
                group,
                network.get(),
                clock.get(),
                QuorateRuntime.boundIn(injector.get()),
                settings.options()))
        .in(Scopes.SINGLETON);

    Provider<QuorateClient> client = getProvider(keys.of(QuorateClient.class));
    keys.expose(binder(), ReplicatedLog.class)
        .toProvider(() -> NonClosingLog.of(client.get().log()))
        .in(Scopes.SINGLETON);
    if (typed != null) {
      exposeTypedLog(typed.machine(), typed.codecs());
    }
  }

  private void exposeTypedLog(
      InjectableComponent<?> machine, Optional<? extends Codecs<?, ?, ?>> derived) {
    Optional<Key<?>> key = TypedLogBindings.key(keys, machine.key().getTypeLiteral());
    if (key.isEmpty()) {
      binder()
          .withSource(machine.source())
          .addError(
              "%s does not specify concrete type arguments for TypedStateMachine. Pass a"
                  + " subclass that specifies them.",
              machine.key().getTypeLiteral().getRawType());
      return;
    }
    Codecs<?, ?, ?> codecs =
        derived.isPresent()
            ? derived.get()
            : TypedLogBindings.codecsOf(machine.bind(binder(), "state machine"));
    TypedLogBindings.expose(binder(), keys, key.get(), codecs);
  }

  /** Builds a {@link QuorateClientModule}. Not thread-safe. */
  public static final class Builder {
    private final GroupConfig group;
    private GroupBindingKeys keys = GroupBindingKeys.UNANNOTATED;
    private ClientSettings settings = ClientSettings.DEFAULT;
    private @Nullable TypedLogBinding typed;

    private Builder(GroupConfig group) {
      this.group = group;
    }

    /**
     * Also binds the {@code TypedLog} of this state machine. The injector creates an instance only
     * if the class overrides one of its codec methods.
     *
     * @throws IllegalArgumentException if one of its types has no codec
     */
    public <C, R, Q> Builder stateMachine(Class<? extends TypedStateMachine<C, R, Q>> type) {
      if (typed != null) {
        throw new IllegalStateException("the state machine is already set");
      }
      typed = new TypedLogBinding(InjectableComponent.of(Key.get(type)), Codecs.derive(type));
      return this;
    }

    /** Sets the timeouts, retries, callback executor and tracer of the client. */
    public Builder settings(ClientSettings settings) {
      this.settings = Objects.requireNonNull(settings, "settings");
      return this;
    }

    /** Adds this binding annotation to all keys of the module. */
    public Builder annotatedWith(Class<? extends Annotation> annotation) {
      keys = GroupBindingKeys.annotatedWith(annotation);
      return this;
    }

    /** Adds this binding annotation, such as {@code Names.named("eu")}, to all keys. */
    public Builder annotatedWith(Annotation annotation) {
      keys = GroupBindingKeys.annotatedWith(annotation);
      return this;
    }

    /** Returns the module. Later changes to this builder do not affect it. */
    public QuorateClientModule build() {
      return new QuorateClientModule(this);
    }
  }
}
