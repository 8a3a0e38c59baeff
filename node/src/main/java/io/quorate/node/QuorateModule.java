// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Binder;
import com.google.inject.Key;
import com.google.inject.Module;
import com.google.inject.Provider;
import com.typesafe.config.Config;
import io.quorate.api.Lead;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.RoleChange;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.node.ReplicaBindings.Extension;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.settings.ConfigSource;
import io.quorate.node.wiring.GroupBindingKeys;
import java.lang.annotation.Annotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module for one replica. The application's injector creates the state machine, the effect
 * handlers, the role listeners and the leader tasks.
 *
 * <pre>{@code
 * Injector injector = Guice.createInjector(
 *     QuorateModule.builder(config).stateMachine(Shop.class).effect("payments", Bank.class).build(),
 *     new ShopModule());
 * try (QuorateNode node = injector.getInstance(QuorateNode.class)) {
 *   node.start();
 *   injector.getInstance(Checkout.class).run();
 * }
 * }</pre>
 *
 * <p>Binds {@link QuorateNode}, {@link ReplicatedLog} and, for a typed state machine, {@code
 * TypedLog<C, R, Q>}. Creating the injector does not open any files or ports. The application must
 * call {@link QuorateNode#start()} and {@link QuorateNode#close()}. The logs can be injected at any
 * time. While the node is not running, their calls fail with {@link io.quorate.api.error.Closed}.
 * Closing an injected log does nothing.
 *
 * <p>Tests can replace {@link StorageEngine}, {@link ObjectStorage}, {@link Network} and {@link
 * Clock} with {@code Modules.override}.
 *
 * @see BackendModule
 * @see QuorateClientModule
 */
public final class QuorateModule implements Module {
  private final Module bindings;

  /**
   * Creates a module for a replica that uses the given state machine instance. Unlike the
   * {@linkplain #builder(QuorateConfig) builder}, this constructor binds no {@code TypedLog} and no
   * {@link Clock}; the replica uses the system clock.
   */
  public QuorateModule(QuorateConfig config, StateMachine stateMachine) {
    this(builder(config).stateMachine(stateMachine).bindings(false));
  }

  private QuorateModule(Module bindings) {
    this.bindings = bindings;
  }

  /** Returns a builder for a replica with a complete configuration, which names its backend. */
  public static Builder builder(QuorateConfig config) {
    Objects.requireNonNull(config, "config");
    return new Builder(backend -> config);
  }

  /**
   * Returns a builder for a replica whose backend may be selected by a {@link BackendModule}. The
   * settings are copied now and checked when the injector is created.
   */
  public static Builder builder(ConfigBuilder settings, String node) {
    Config values = settings.values();
    NodeId id = NodeId.of(node);
    return new Builder(
        backend -> new ConfigReader(ConfigSource.withDefaultBackend(values, backend)).readNode(id));
  }

  /**
   * Returns a builder for a replica that is configured by a file. The backend may be selected by a
   * {@link BackendModule}. The file is read when the injector is created, as by {@link
   * QuorateConfig#load(Path, NodeId)}.
   */
  public static Builder builder(Path file, String node) {
    Objects.requireNonNull(file, "file");
    NodeId id = NodeId.of(node);
    return new Builder(backend ->
        new ConfigReader(
                () -> ConfigSource.withDefaultBackend(ConfigSource.read(file, Map.of()), backend))
            .readNode(id));
  }

  @Override
  public void configure(Binder binder) {
    binder.install(bindings);
  }

  /**
   * Builds a {@link QuorateModule}. Not thread-safe.
   *
   * <p>The module gets one object from the injector for each class or key that it is given. The
   * classes need no explicit binding.
   */
  public static final class Builder {
    private final Function<@Nullable String, QuorateConfig> configReader;
    private final List<Extension<?>> extensions = new ArrayList<>();
    private final Set<String> effectTypes = new HashSet<>();
    private GroupBindingKeys keys = GroupBindingKeys.UNANNOTATED;
    private @Nullable InjectableComponent<StateMachine> stateMachine;
    private boolean traced;

    private Builder(Function<@Nullable String, QuorateConfig> configReader) {
      this.configReader = configReader;
    }

    /**
     * Sets the state machine, which is required. Two replicas must not share an instance, so
     * creating the injector fails if two modules name the same singleton.
     */
    public Builder stateMachine(Class<? extends StateMachine> type) {
      return stateMachine(Key.get(type));
    }

    /** Like {@link #stateMachine(Class)}, for the state machine that is bound to a key. */
    public Builder stateMachine(Key<? extends StateMachine> key) {
      setStateMachine(InjectableComponent.of(key));
      return this;
    }

    /**
     * Like {@link #stateMachine(Class)}, for an existing state machine. Guice does not inject its
     * fields or methods.
     */
    public Builder stateMachine(StateMachine instance) {
      setStateMachine(InjectableComponent.ofInstance(instance));
      return this;
    }

    /** Like {@link #effect(String, Class, EffectOptions)}, with the default options. */
    public Builder effect(String type, Class<? extends EffectHandler> handler) {
      return effect(type, handler, EffectOptions.DEFAULT);
    }

    /**
     * Adds the handler for effects of a type; see {@link NodeBuilder#effects(String, EffectHandler,
     * EffectOptions)}.
     *
     * @throws IllegalArgumentException if the type is invalid or already has a handler
     */
    public Builder effect(
        String type, Class<? extends EffectHandler> handler, EffectOptions options) {
      return effect(type, Key.get(handler), options);
    }

    /** Like {@link #effect(String, Key, EffectOptions)}, with the default options. */
    public Builder effect(String type, Key<? extends EffectHandler> handler) {
      return effect(type, handler, EffectOptions.DEFAULT);
    }

    /** Adds an effect handler that is obtained from the injector with the given key. */
    public Builder effect(
        String type, Key<? extends EffectHandler> handler, EffectOptions options) {
      return addEffect(type, InjectableComponent.of(handler), options);
    }

    /** Like {@link #effect(String, EffectHandler, EffectOptions)}, with the default options. */
    public Builder effect(String type, EffectHandler handler) {
      return effect(type, handler, EffectOptions.DEFAULT);
    }

    /** Adds an effect handler instance. Guice does not inject its fields or methods. */
    public Builder effect(String type, EffectHandler handler, EffectOptions options) {
      return addEffect(type, InjectableComponent.ofInstance(handler), options);
    }

    /**
     * Sets a maximum age for effects of a type; see {@link NodeBuilder#effectMaxAge}.
     *
     * @throws IllegalArgumentException if the type has no handler yet, or the age is not positive
     */
    public Builder effectMaxAge(String type, Duration maxAge) {
      NodeBuilder.checkMaxAge(type, maxAge, effectTypes);
      extensions.add(
          new Extension<>(
              InjectableComponent.ofInstance(maxAge),
              (builder, age, node) -> builder.effectMaxAge(type, age)));
      return this;
    }

    /** Adds a listener for role changes; see {@link NodeBuilder#onRole}. */
    public Builder onRole(Class<? extends Consumer<RoleChange>> type) {
      return onRole(Key.get(type));
    }

    /** Like {@link #onRole(Class)}, for the listener that is bound to a key. */
    public Builder onRole(Key<? extends Consumer<RoleChange>> key) {
      addListener(InjectableComponent.of(key));
      return this;
    }

    /**
     * Like {@link #onRole(Class)}, for an existing listener. Guice does not inject its fields or
     * methods.
     */
    public Builder onRole(Consumer<RoleChange> instance) {
      addListener(InjectableComponent.ofInstance(instance));
      return this;
    }

    /** Adds a task that runs only on the leader; see {@link NodeBuilder#whileLeading}. */
    public Builder whileLeading(Class<? extends Lead.Duty> type) {
      return whileLeading(Key.get(type));
    }

    /** Like {@link #whileLeading(Class)}, for the task that is bound to a key. */
    public Builder whileLeading(Key<? extends Lead.Duty> key) {
      addTask(InjectableComponent.of(key));
      return this;
    }

    /**
     * Like {@link #whileLeading(Class)}, for an existing task. Guice does not inject its fields or
     * methods.
     */
    public Builder whileLeading(Lead.Duty instance) {
      addTask(InjectableComponent.ofInstance(instance));
      return this;
    }

    /** Sets the tracer of commands; see {@link NodeBuilder#tracer}. */
    public Builder tracer(Class<? extends CommandTracer> type) {
      return tracer(Key.get(type));
    }

    /** Like {@link #tracer(Class)}, for the tracer that is bound to a key. */
    public Builder tracer(Key<? extends CommandTracer> key) {
      setTracer(InjectableComponent.of(key));
      return this;
    }

    /**
     * Like {@link #tracer(Class)}, for an existing tracer. Guice does not inject its fields or
     * methods.
     */
    public Builder tracer(CommandTracer instance) {
      setTracer(InjectableComponent.ofInstance(instance));
      return this;
    }

    /**
     * Adds a binding annotation to all keys of the module, so that one injector can contain several
     * groups.
     */
    public Builder annotatedWith(Class<? extends Annotation> annotation) {
      keys = GroupBindingKeys.annotatedWith(annotation);
      return this;
    }

    /** Adds this binding annotation, such as {@code Names.named("eu")}, to all keys. */
    public Builder annotatedWith(Annotation annotation) {
      keys = GroupBindingKeys.annotatedWith(annotation);
      return this;
    }

    /**
     * Returns the module. Later changes to this builder do not affect it.
     *
     * @throws IllegalStateException if no state machine was set
     */
    public QuorateModule build() {
      return new QuorateModule(bindings(true));
    }

    private Module bindings(boolean bindsTypedLogAndClock) {
      if (stateMachine == null) {
        throw new IllegalStateException(
            "the module has no state machine. Call stateMachine() before build().");
      }
      return new ReplicaBindings(
          configReader, keys, stateMachine, extensions, bindsTypedLogAndClock);
    }

    private void setStateMachine(InjectableComponent<StateMachine> machine) {
      if (stateMachine != null) {
        throw new IllegalStateException("the state machine is already set");
      }
      stateMachine = machine;
    }

    private Builder addEffect(
        String type, InjectableComponent<EffectHandler> handler, EffectOptions options) {
      var _ = Effect.of(type, new byte[0]); // Throws if the effect type is invalid.
      Objects.requireNonNull(options, "options");
      if (!effectTypes.add(type)) {
        throw new IllegalArgumentException(
            "a handler is already registered for effects of type " + type);
      }
      extensions.add(
          new Extension<>(
              handler,
              (builder, each, node) -> builder.effects(type, afterStart(node, each), options)));
      return this;
    }

    /**
     * Wraps an effect handler so that it waits for the node to start. Otherwise a pending effect
     * could run before {@code start()} returns, while the handler's injected log is still unusable.
     */
    private static EffectHandler afterStart(Provider<QuorateNode> node, EffectHandler handler) {
      return (payload, attempt) -> {
        node.get().awaitStart();
        return handler.handle(payload, attempt);
      };
    }

    private void addListener(InjectableComponent<Consumer<RoleChange>> listener) {
      extensions.add(new Extension<>(listener, (builder, each, node) -> builder.onRole(each)));
    }

    private void addTask(InjectableComponent<Lead.Duty> task) {
      extensions.add(new Extension<>(task, (builder, each, node) -> builder.whileLeading(each)));
    }

    private void setTracer(InjectableComponent<CommandTracer> tracer) {
      if (traced) {
        throw new IllegalStateException("the tracer is already set");
      }
      traced = true;
      extensions.add(new Extension<>(tracer, (builder, each, node) -> builder.tracer(each)));
    }
  }
}
