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
import io.quorate.core.runtime.callback.EffectThreads;
import io.quorate.core.runtime.callback.EffectThreads.Registered;
import io.quorate.core.runtime.callback.RoleNotifier;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replica with what it does beside replicating, see {@link QuorateNode#builder}. Not safe for
 * several threads.
 */
public final class NodeBuilder {
  private final QuorateConfig config;
  private final StateMachine stateMachine;
  private final Map<String, Registered> effects = new TreeMap<>();
  private final List<Consumer<RoleChange>> listeners = new ArrayList<>();
  private final List<Lead.Duty> duties = new ArrayList<>();
  private @Nullable CommandTracer tracer;

  NodeBuilder(QuorateConfig config, StateMachine stateMachine) {
    this.config = Objects.requireNonNull(config, "config");
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    if (stateMachine instanceof TypedStateMachine<?, ?, ?> typed) {
      requireCodec(typed::commands);
      requireCodec(typed::results);
      requireCodec(typed::queries);
    }
  }

  /** A type without a format is named now rather than by the first command. */
  private static void requireCodec(Supplier<Codec<?>> codec) {
    try {
      Codec<?> unused = codec.get();
    } catch (IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException e) {
      // a method of the state machine's own, which may have no use for queries
    }
  }

  /** As {@link #effects(String, EffectHandler, EffectOptions)}, with the default options. */
  public NodeBuilder effects(String type, EffectHandler handler) {
    return effects(type, handler, EffectOptions.DEFAULT);
  }

  /**
   * Has effects of a type done by a handler while this replica leads. Give every replica the same
   * handlers: what the leader has none for waits for one that has.
   *
   * @throws IllegalArgumentException if the type has a handler already
   */
  public NodeBuilder effects(String type, EffectHandler handler, EffectOptions options) {
    Effect unused = Effect.of(type, new byte[0]); // names what is wrong with the type
    Registered registered =
        new Registered(
            Objects.requireNonNull(handler, "handler"), Objects.requireNonNull(options, "options"));
    if (effects.putIfAbsent(type, registered) != null) {
      throw new IllegalArgumentException("effects of type " + type + " have a handler already");
    }
    return this;
  }

  /**
   * Tells a listener where this replica stands in its group: first as it starts, then each change
   * of role, epoch or leader, in order, on a thread of its own. One that blocks or throws holds up
   * nothing; what it missed meanwhile may be left out, the last change never is.
   */
  public NodeBuilder onRole(Consumer<RoleChange> listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Has something done by whichever replica leads; give every replica the same.
   *
   * <pre>{@code
   * .whileLeading(lead -> lead.every(Duration.ofMinutes(1), () -> lead.submit(rates()).join()))
   * }</pre>
   *
   * @param duty called anew for every leadership of this replica, see {@link Lead}
   */
  public NodeBuilder whileLeading(Lead.Duty duty) {
    duties.add(Objects.requireNonNull(duty, "duty"));
    return this;
  }

  /**
   * Has single commands traced: as this replica applies them, and as the callers of {@link
   * QuorateNode#log} see them. Other clients have a tracer in their {@link ClientSettings}.
   */
  public NodeBuilder tracer(CommandTracer told) {
    tracer = Objects.requireNonNull(told, "told");
    return this;
  }

  /** As {@link QuorateNode#start(QuorateConfig, StateMachine)}. */
  public QuorateNode start() {
    return start(UnaryOperator.identity(), UnaryOperator.identity());
  }

  QuorateNode start(UnaryOperator<StorageEngine> disk, UnaryOperator<Network> wires) {
    Plugins configured = Plugins.of(config);
    Plugins plugins =
        new Plugins(
            configured.backend(),
            disk.apply(configured.storage()),
            configured.objects(),
            wires.apply(configured.network()));
    Application application = application();
    QuorateNode node = new QuorateNode(config, plugins, new SystemClock(), () -> application);
    node.start();
    return node;
  }

  Application application() {
    return new Application(
        stateMachine,
        new EffectThreads(effects),
        new RoleNotifier.Users(listeners, duties),
        tracer);
  }
}
