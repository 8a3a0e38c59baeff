// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingResult;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.session.Nonce;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the spans that running Raft groups export to the OpenTelemetry SDK. */
@Timeout(120)
final class CommandSpansTest {
  /** A state machine that echoes each command and throws on an empty one. */
  private static final class StrictEchoMachine extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      if (command.length == 0) {
        throw new IllegalArgumentException("nothing to echo");
      }
      return command;
    }
  }

  private static final byte[] COMMAND = {7};

  @TempDir private Path directory;
  private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
  private final OpenTelemetry telemetry = telemetry(Sampler.parentBased(Sampler.alwaysOn()));
  private final CommandSpans spans = new CommandSpans(telemetry, 1);
  @AutoClose private LocalCluster group;

  private OpenTelemetry telemetry(Sampler sampler) {
    return OpenTelemetrySdk.builder()
        .setTracerProvider(
            SdkTracerProvider.builder()
                .setSampler(sampler)
                .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                .build())
        .build();
  }

  private void configure(int members) {
    group = new LocalCluster(directory, "raft", members, StrictEchoMachine::new);
  }

  private QuorateNode start(String node, CommandSpans tracer) {
    return group
        .withStarter(
            config -> QuorateNode.builder(config, new StrictEchoMachine()).tracer(tracer).start())
        .start(node);
  }

  /** Starts a single replica, and opens a session on it. */
  private Session openSession(CommandSpans tracer) {
    configure(1);
    return start("n1", tracer).log().openSession().join();
  }

  /** Waits until all replicas have applied the given index. */
  private void waitForReplicas(long index) {
    for (QuorateNode node : group.nodes()) {
      var _ = node.log().read(COMMAND, ReadConsistency.local(index)).join();
    }
  }

  private List<SpanData> named(String name) {
    return exporter.getFinishedSpanItems().stream()
        .filter(span -> span.getName().equals(name))
        .toList();
  }

  /** Waits for submit spans, which may end shortly after the caller receives its response. */
  private List<SpanData> submitted(int count) {
    while (named("quorate.submit").size() < count) {
      Thread.onSpinWait();
    }
    return named("quorate.submit");
  }

  private static Set<String> traces(List<SpanData> spans) {
    return spans.stream().map(SpanData::getTraceId).collect(Collectors.toSet());
  }

  private static String text(SpanData span, String attribute) {
    return String.valueOf(span.getAttributes().get(AttributeKey.stringKey(attribute)));
  }

  private static Long number(SpanData span, String attribute) {
    return span.getAttributes().get(AttributeKey.longKey(attribute));
  }

  @Test
  void aCommandIsOneTraceFromItsClientToEveryReplica() throws Exception {
    configure(3);
    for (String node : List.of("n1", "n2", "n3")) {
      start(node, spans);
    }
    Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
    Receipt receipt;
    try (QuorateClient client =
            QuorateClient.connect(
                group.config("n1").groupConfig(), ClientSettings.DEFAULT.withTracer(spans));
        Session session = client.log().openSession().join();
        Scope scope = request.makeCurrent()) {
      receipt = session.submit(COMMAND).join();
    }
    request.end();
    waitForReplicas(receipt.index());

    SpanData submit = submitted(1).getFirst();
    SpanData lead = named("quorate.lead").getFirst();
    List<SpanData> applies = named("quorate.apply");
    List<SpanData> all = new ArrayList<>(exporter.getFinishedSpanItems());
    all.removeAll(named("request"));
    assertThat(all)
        .extracting(SpanData::getName)
        .containsExactlyInAnyOrder(
            "quorate.submit",
            "quorate.lead",
            "quorate.queue",
            "quorate.replicate",
            "quorate.apply",
            "quorate.apply",
            "quorate.apply");
    assertThat(traces(all)).hasSize(1);

    assertThat(submit.getKind()).isEqualTo(SpanKind.CLIENT);
    assertThat(text(submit, "quorate.outcome")).isEqualTo("applied");
    assertThat(lead.getParentSpanId()).isEqualTo(submit.getParentSpanId());
    for (SpanData part : all) {
      boolean onLeader = text(part, "quorate.node").equals(text(lead, "quorate.node"));
      assertThat(part.getParentSpanId())
          .as(part.getName())
          .isEqualTo(onLeader && part != lead ? lead.getSpanId() : submit.getParentSpanId());
      assertThat(text(part, "quorate.group")).isEqualTo("orders");
      assertThat(number(part, "quorate.sequence")).isEqualTo(1);
      assertThat(number(part, "quorate.index")).isEqualTo(receipt.index());
      assertThat(number(part, "quorate.epoch")).isEqualTo(receipt.epoch());
      assertThat(part.getEndEpochNanos()).isGreaterThanOrEqualTo(part.getStartEpochNanos());
    }
    assertThat(applies)
        .extracting(span -> text(span, "quorate.node"))
        .containsExactlyInAnyOrder("n1", "n2", "n3");

    SpanData caller = named("request").getFirst();
    assertThat(submit.getLinks()).containsExactly(LinkData.create(request.getSpanContext()));
    assertThat(caller.getLinks()).containsExactly(LinkData.create(submit.getSpanContext()));
  }

  @Test
  void aBatchOpenedDuringItsTurnHasNoNegativeQueueTime() {
    var command = new CommandTracer.Command(new Nonce(1, 2), 1, 1);
    var led = new CommandTracer.Led(2_000, 1_000);

    spans.applied(
        new CommandTracer.Applied(
            GroupId.of("orders"), NodeId.of("n1"), command, 1, 1, false, 3_000, 4_000, led));

    assertThat(named("quorate.queue").getFirst().getEndEpochNanos()).isEqualTo(2_000);
    assertThat(named("quorate.replicate").getFirst().getStartEpochNanos()).isEqualTo(2_000);
  }

  @Test
  void retriedCommandIsTracedOnce() throws Exception {
    List<byte[]> tickets = new ArrayList<>();
    Session session = openSession(spans);
    Receipt first = session.submitRepeatable(COMMAND, tickets::add).join();
    Receipt second = group.node("n1").log().repeat(tickets.getFirst()).join();

    assertThat(second.index()).isEqualTo(first.index());
    assertThat(submitted(1)).hasSize(1);
    assertThat(named("quorate.apply")).hasSize(1);
    assertThat(named("quorate.lead")).hasSize(1);
  }

  @Test
  void replayIsNotTraced() throws Exception {
    configure(1);
    try (QuorateNode before = group.start("n1")) {
      var _ = before.log().openSession().join().submit(COMMAND).join();
    }
    QuorateNode node = start("n1", spans);
    Receipt receipt = node.log().openSession().join().submit(COMMAND).join();

    assertThat(named("quorate.apply"))
        .singleElement()
        .satisfies(apply -> assertThat(number(apply, "quorate.index")).isEqualTo(receipt.index()));
  }

  @Test
  void clientsAndReplicasChooseTheSameCommandsAsTheSampler() throws Exception {
    CommandSpans half = new CommandSpans(telemetry(Sampler.traceIdRatioBased(0.5)), 0.5);
    Session session = openSession(half);
    for (int i = 0; i < 200; i++) {
      var _ = session.submit(COMMAND).join();
    }
    Set<String> applied = traces(named("quorate.apply"));

    assertThat(applied.size()).isBetween(50, 150);
    assertThat(traces(submitted(applied.size()))).isEqualTo(applied);
  }

  @Test
  void batchSpansLinkToCaller() throws Exception {
    Session session = openSession(spans);
    Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
    List<CompletableFuture<Receipt>> answers;
    try (Scope scope = request.makeCurrent()) {
      answers = session.submitAll(Collections.nCopies(1500, COMMAND));
    }
    answers.forEach(CompletableFuture::join);

    assertThat(traces(submitted(1500))).hasSize(1500);
    assertThat(named("quorate.submit"))
        .allSatisfy(submit ->
            assertThat(submit.getLinks())
                .containsExactly(LinkData.create(request.getSpanContext())));
  }

  @Test
  void failureSpanOmitsMessage() throws Exception {
    Session session = openSession(spans);
    assertThatThrownBy(() -> session.submit(new byte[0]).join())
        .hasCauseInstanceOf(CommandFailed.class);

    SpanData submit = submitted(1).getFirst();
    assertThat(submit.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(text(submit, "quorate.outcome")).isEqualTo("applied");
    assertThat(text(submit, "error.type")).isEqualTo(CommandFailed.class.getName());
    assertThat(named("quorate.apply").getFirst().getStatus().getStatusCode())
        .isEqualTo(StatusCode.ERROR);
    assertThat(exporter.getFinishedSpanItems().toString()).doesNotContain("nothing to echo");
  }

  @Test
  void nodeWithoutTracerExportsNoSpans() throws Exception {
    configure(3);
    group.start("n1");
    group.start("n2");
    start("n3", spans);
    Receipt receipt = group.node("n1").log().openSession().join().submit(COMMAND).join();
    waitForReplicas(receipt.index());

    assertThat(named("quorate.submit")).isEmpty();
    assertThat(named("quorate.apply")).hasSize(1);
    assertThat(exporter.getFinishedSpanItems())
        .extracting(span -> text(span, "quorate.node"))
        .containsOnly("n3");
  }

  /** Simulates a faulty application sampler that always throws. */
  private static final class ThrowingSampler implements Sampler {
    @Override
    public SamplingResult shouldSample(
        Context parent,
        String trace,
        String name,
        SpanKind kind,
        Attributes attributes,
        List<LinkData> links) {
      throw new IllegalStateException("injected sampler failure");
    }

    @Override
    public String getDescription() {
      return "throws";
    }
  }

  @Test
  void samplerFailureDoesNotAffectCommands() throws Exception {
    CommandSpans broken = new CommandSpans(telemetry(new ThrowingSampler()), 1);
    Session session = openSession(broken);

    assertThat(session.submit(COMMAND).join().result()).isEqualTo(COMMAND);
    assertThat(session.submit(COMMAND).join().result()).isEqualTo(COMMAND);
    assertThat(exporter.getFinishedSpanItems()).isEmpty();
  }

  @Test
  void rejectsInvalidRatio() {
    assertThatThrownBy(() -> new CommandSpans(telemetry, 5))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("the trace sampling ratio must be between 0 and 1, was 5.0");
    assertThatThrownBy(() -> new CommandSpans(telemetry, Double.NaN))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
