// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.opentelemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.quorate.api.GroupId;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.session.Nonce;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records session commands as OpenTelemetry traces. Each sampled command has one trace, with spans
 * for the client's call, the leader's processing, and the execution on each replica. The client
 * span and the caller's current span link to each other.
 *
 * <pre>{@code
 * CommandSpans spans = new CommandSpans(openTelemetry, 0.01);
 * QuorateNode node = QuorateNode.builder(config, stateMachine).tracer(spans).start();
 * QuorateClient client = QuorateClient.connect(group, ClientSettings.DEFAULT.withTracer(spans));
 * }</pre>
 *
 * <p>This class is thread-safe, and one instance can serve a whole process.
 */
public final class CommandSpans implements CommandTracer {
  private static final Logger LOG = LoggerFactory.getLogger(CommandSpans.class);

  private static final AttributeKey<String> GROUP = AttributeKey.stringKey("quorate.group");
  private static final AttributeKey<String> NODE = AttributeKey.stringKey("quorate.node");
  private static final AttributeKey<Long> SESSION = AttributeKey.longKey("quorate.session");
  private static final AttributeKey<Long> SEQUENCE = AttributeKey.longKey("quorate.sequence");
  private static final AttributeKey<Long> INDEX = AttributeKey.longKey("quorate.index");
  private static final AttributeKey<Long> EPOCH = AttributeKey.longKey("quorate.epoch");
  private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("quorate.outcome");
  private static final AttributeKey<String> ERROR = AttributeKey.stringKey("error.type");

  private final Tracer tracer;
  private final long samplingThreshold;
  private final AtomicBoolean warned = new AtomicBoolean();

  /**
   * Creates a tracer that samples a fraction of commands.
   *
   * @param ratio the fraction, from 0 to 1. Clients and replicas with the same ratio trace the same
   *     commands
   */
  public CommandSpans(OpenTelemetry telemetry, double ratio) {
    if (!(ratio >= 0 && ratio <= 1)) {
      throw new IllegalArgumentException(
          "the trace sampling ratio must be between 0 and 1, was " + ratio);
    }
    this.tracer = telemetry.getTracer("io.quorate");
    this.samplingThreshold = (long) (ratio * Long.MAX_VALUE);
  }

  /**
   * Returns true if the command is sampled. This decision is consistent with OpenTelemetry's trace
   * id ratio sampler: with the same ratio, that sampler keeps every command selected here.
   */
  @Override
  public boolean traces(Nonce nonce, long sequence) {
    return Math.abs(CommandTraceIds.low(nonce, sequence)) < samplingThreshold;
  }

  @Override
  public Object caller() {
    return Context.current();
  }

  @Override
  public Ending submitted(@Nullable GroupId group, Command command, Object caller) {
    try {
      Span callerSpan = Span.fromContext((Context) caller);
      SpanBuilder builder =
          span("quorate.submit", SpanKind.CLIENT, command, parentOf(command))
              .addLink(callerSpan.getSpanContext());
      if (group != null) {
        builder.setAttribute(GROUP, group.value());
      }
      Span span = builder.startSpan();
      if (span.getSpanContext().isSampled()) {
        callerSpan.addLink(span.getSpanContext());
      }
      return (receipt, failure) -> end(span, receipt, failure);
    } catch (RuntimeException e) {
      warn(e);
      return (receipt, failure) -> {};
    }
  }

  private void end(Span span, @Nullable Receipt receipt, @Nullable Throwable failure) {
    try {
      if (receipt != null) {
        span.setAttribute(OUTCOME, "applied");
        span.setAttribute(INDEX, receipt.index());
        span.setAttribute(EPOCH, receipt.epoch());
      } else if (failure != null) {
        if (failure instanceof ConsensusException known) {
          span.setAttribute(OUTCOME, known.outcome().name().toLowerCase(Locale.ROOT));
        }
        // Omit the exception message, which may contain user data.
        span.setAttribute(ERROR, failure.getClass().getName());
        span.setStatus(StatusCode.ERROR);
      }
      span.end();
    } catch (RuntimeException e) {
      warn(e);
    }
  }

  @Override
  public void applied(Applied applied) {
    try {
      Context parent = parentOf(applied.command());
      Led led = applied.led();
      if (led == null) {
        apply(applied, parent);
        return;
      }
      Span lead = span("quorate.lead", SpanKind.SERVER, applied, parent, led.takenNanos());
      Context within = parent.with(lead);
      span("quorate.queue", SpanKind.INTERNAL, applied, within, led.takenNanos())
          .end(led.proposedNanos(), TimeUnit.NANOSECONDS);
      span("quorate.replicate", SpanKind.INTERNAL, applied, within, led.proposedNanos())
          .end(applied.beganNanos(), TimeUnit.NANOSECONDS);
      apply(applied, within);
      lead.end(applied.endedNanos(), TimeUnit.NANOSECONDS);
    } catch (RuntimeException e) {
      warn(e);
    }
  }

  private void apply(Applied applied, Context parent) {
    Span span = span("quorate.apply", SpanKind.INTERNAL, applied, parent, applied.beganNanos());
    if (applied.failed()) {
      span.setStatus(StatusCode.ERROR);
    }
    span.end(applied.endedNanos(), TimeUnit.NANOSECONDS);
  }

  private static Context parentOf(Command command) {
    return CommandTraceIds.parent(command.nonce(), command.sequence());
  }

  private Span span(String name, SpanKind kind, Applied applied, Context parent, long beganNanos) {
    return span(name, kind, applied.command(), parent)
        .setAttribute(GROUP, applied.group().value())
        .setAttribute(NODE, applied.node().value())
        .setAttribute(INDEX, applied.index())
        .setAttribute(EPOCH, applied.epoch())
        .setStartTimestamp(beganNanos, TimeUnit.NANOSECONDS)
        .startSpan();
  }

  private SpanBuilder span(String name, SpanKind kind, Command command, Context parent) {
    return tracer
        .spanBuilder(name)
        .setParent(parent)
        .setSpanKind(kind)
        .setAttribute(SESSION, command.session())
        .setAttribute(SEQUENCE, command.sequence());
  }

  /**
   * Logs the first tracing failure and ignores later ones. Failures are not rethrown, because a
   * faulty span processor must not stop the replica.
   */
  private void warn(RuntimeException e) {
    if (warned.compareAndSet(false, true)) {
      LOG.warn(
          "failed to record a command span; further failures will not be logged: {}", e.toString());
    }
  }
}
