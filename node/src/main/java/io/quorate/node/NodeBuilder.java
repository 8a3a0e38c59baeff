// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.Lead;
import io.quorate.api.RoleChange;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.runtime.SystemClock;
import io.quorate.core.runtime.callback.RoleNotifier;
import io.quorate.core.runtime.callback.ThreadPoolEffectExecutor;
import io.quorate.core.runtime.callback.ThreadPoolEffectExecutor.Registration;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.replica.ApplicationComponents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a replica with effect handlers, role listeners, leader tasks and tracing. Obtain a builder
 * from {@link QuorateNode#builder}. This class is not thread-safe.
 */
public final class NodeBuilder {
  private final QuorateConfig config;
  private final StateMachine stateMachine;
  private final Map<String, Registration> effects = new TreeMap<>();
  private final List<Consumer<RoleChange>> listeners = new ArrayList<>();
  private final List<Lead.Duty> leaderTasks = new ArrayList<>();
  private @Nullable CommandTracer tracer;
  private @Nullable QuorateRuntime runtime;

  NodeBuilder(QuorateConfig config, StateMachine stateMachine) {
    this.config = Objects.requireNonNull(config, "config");
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    if (stateMachine instanceof TypedStateMachine<?, ?, ?> typed) {
      requireCodec(typed::commands);
      requireCodec(typed::results);
      requireCodec(typed::queries);
    }
  }

  /**
   * Checks that a codec is available, so that an unsupported type is reported at startup rather
   * than on the first command.
   */
  private static void requireCodec(Supplier<Codec<?>> codec) {
    try {
      var _ = codec.get();
    } catch (IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException e) {
      // Ignore other exceptions. An overridden codec method may throw deliberately, for example if
      // the state machine supports no queries.
    }
  }

  /** Like {@link #effects(String, EffectHandler, EffectOptions)}, with the default options. */
  public NodeBuilder effects(String type, EffectHandler handler) {
    return effects(type, handler, EffectOptions.DEFAULT);
  }

  /**
   * Registers the handler that executes effects of a type while this replica is the leader.
   * Register the same handlers on every replica: an effect stays pending until a leader has a
   * handler for it.
   *
   * @throws IllegalArgumentException if the type is invalid or already has a handler
   */
  public NodeBuilder effects(String type, EffectHandler handler, EffectOptions options) {
    var _ = Effect.of(type, new byte[0]); // Throws if the effect type is invalid.
    Registration registered =
        new Registration(
            Objects.requireNonNull(handler, "handler"),
            Objects.requireNonNull(options, "options"),
            Optional.empty());
    if (effects.putIfAbsent(type, registered) != null) {
      throw new IllegalArgumentException(
          "a handler is already registered for effects of type " + type);
    }
    return this;
  }

  /**
   * Sets a maximum age for effects of a type. Use this if the external system retains idempotency
   * keys only for a limited time. An effect that exceeds the age becomes a dead letter instead of
   * being attempted, because it might otherwise be executed twice. An operator can allow one more
   * attempt by retrying the dead letter. There is no limit by default.
   *
   * @param maxAge the consensus time since the effect was emitted. It should be less than the time
   *     for which the receiver retains keys, minus {@link EffectOptions#timeout}
   * @throws IllegalArgumentException if the type has no handler yet, or the age is not positive
   */
  public NodeBuilder effectMaxAge(String type, Duration maxAge) {
    checkMaxAge(type, maxAge, effects.keySet());
    Registration current = Objects.requireNonNull(effects.get(type));
    effects.put(type, new Registration(current.handler(), current.options(), Optional.of(maxAge)));
    return this;
  }

  static void checkMaxAge(String type, Duration maxAge, Set<String> registeredTypes) {
    if (!registeredTypes.contains(type)) {
      throw new IllegalArgumentException(
          "no handler is registered for effects of type "
              + type
              + ". Register one before setting a maximum age");
    }
    if (!maxAge.isPositive()) {
      throw new IllegalArgumentException("maxAge must be positive, was " + maxAge);
    }
  }

  /**
   * Registers a listener that receives the initial role and then each change of role, epoch or
   * leader. It is called in order, on a shared pool, and may block or throw without affecting the
   * replica. A slow listener may miss intermediate changes, but always receives the latest.
   */
  public NodeBuilder onRole(Consumer<RoleChange> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Registers a task that runs only on the leader. Register the same tasks on every replica.
   *
   * <pre>{@code
   * .whileLeading(lead -> lead.every(Duration.ofMinutes(1), () -> lead.submit(rates()).join()))
   * }</pre>
   *
   * @param duty called each time this replica becomes the leader; see {@link Lead}
   */
  public NodeBuilder whileLeading(Lead.Duty duty) {
    leaderTasks.add(Objects.requireNonNull(duty, "duty"));
    return this;
  }

  /**
   * Sets the tracer for commands that this replica applies and for those submitted through {@link
   * QuorateNode#log}. Other clients set a tracer in their {@link ClientSettings}.
   */
  public NodeBuilder tracer(CommandTracer commandTracer) {
    tracer = Objects.requireNonNull(commandTracer, "tracer");
    return this;
  }

  /** Runs the replica in the given runtime, instead of its host's or the shared one. */
  public NodeBuilder runtime(QuorateRuntime runtime) {
    this.runtime = Objects.requireNonNull(runtime, "runtime");
    return this;
  }

  /** Starts the replica. See {@link QuorateNode#start(QuorateConfig, StateMachine)}. */
  public QuorateNode start() {
    return start(QuorateRuntime.shared(), UnaryOperator.identity(), UnaryOperator.identity());
  }

  QuorateNode start(
      QuorateRuntime defaultRuntime,
      UnaryOperator<StorageEngine> storageDecorator,
      UnaryOperator<Network> networkDecorator) {
    QuorateRuntime chosen = Objects.requireNonNullElse(runtime, defaultRuntime);
    ReplicaPlugins configured = ReplicaPlugins.of(config, chosen.resources());
    ReplicaPlugins plugins =
        configured.with(
            configured.backend(),
            storageDecorator.apply(configured.storage()),
            configured.objects(),
            networkDecorator.apply(configured.network()));
    ApplicationComponents application = application(chosen);
    QuorateNode node =
        new QuorateNode(config, plugins, new SystemClock(), chosen, () -> application);
    node.start();
    return node;
  }

  QuorateConfig config() {
    return config;
  }

  ApplicationComponents application(QuorateRuntime chosen) {
    return new ApplicationComponents(
        stateMachine,
        new ThreadPoolEffectExecutor(chosen.resources(), effects),
        new RoleNotifier.Callbacks(listeners, leaderTasks),
        tracer);
  }
}
