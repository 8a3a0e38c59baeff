// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import static com.google.inject.name.Names.named;
import static io.quorate.api.ReadConsistency.LINEARIZABLE;
import static io.quorate.samples.guice.Fixtures.APP;
import static io.quorate.samples.guice.Fixtures.SHOP;
import static io.quorate.samples.guice.Fixtures.STRICT;
import static io.quorate.samples.guice.Fixtures.raft;
import static java.lang.annotation.RetentionPolicy.RUNTIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Module;
import com.google.inject.Stage;
import com.google.inject.matcher.Matchers;
import com.google.inject.util.Modules;
import io.quorate.api.GroupId;
import io.quorate.api.Lead;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.api.RoleChange;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.error.Closed;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.api.typed.TypedLog;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.session.Nonce;
import io.quorate.node.BackendSwitchException;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateClientModule;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateModule;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.raft.guice.RaftModule;
import io.quorate.s3.folder.DirectoryObjectStore;
import io.quorate.samples.guice.Fixtures.MemoryStorage;
import io.quorate.samples.guice.Fixtures.StubNetwork;
import io.quorate.samples.guice.Shop.Command;
import io.quorate.samples.guice.Shop.Order;
import io.quorate.samples.guice.Shop.Paid;
import io.quorate.samples.guice.Shop.Total;
import io.quorate.vsr.guice.VsrModule;
import jakarta.inject.Inject;
import jakarta.inject.Qualifier;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the Guice modules with running replicas. The tests are in this Maven module because the
 * {@code node} module cannot start a replica on its own.
 */
@Timeout(60)
// Some nodes and clients are not referenced inside their try-with-resources blocks.
@SuppressWarnings("try")
class QuorateModuleTest {
  private static final Key<TypedLog<String, Total, String>> TIME = new Key<>() {};

  @TempDir private Path directory;

  @Qualifier
  @Retention(RUNTIME)
  @interface Eu {}

  /** An effect handler, role listener and leader task that depends on the module's bindings. */
  @Singleton
  static final class Worker implements EffectHandler, Consumer<RoleChange>, Lead.Duty {
    final CompletableFuture<Total> readByHandler = new CompletableFuture<>();
    final CompletableFuture<String> groupOfLeader = new CompletableFuture<>();
    private final TypedLog<Command, Total, String> shop;
    private final ReplicatedLog log;
    private final QuorateNode node;

    @Inject
    Worker(TypedLog<Command, Total, String> shop, ReplicatedLog log, QuorateNode node) {
      this.shop = shop;
      this.log = log;
      this.node = node;
    }

    @Override
    public void begin(Lead lead) {
      log.submitIdempotent(Codec.of(Command.class).encode(new Paid("ann", 7))).join();
      shop.submitIdempotent(new Order("ann", "pear")).join();
    }

    @Override
    public byte @Nullable [] handle(byte[] payload, Attempt attempt) {
      readByHandler.complete(shop.read("ann", LINEARIZABLE).join());
      return null;
    }

    @Override
    public void accept(RoleChange change) {
      if (change.role() == Role.LEADER) {
        groupOfLeader.complete(node.config().group().value());
      }
    }
  }

  static final class CountingTracer implements CommandTracer {
    final AtomicInteger asked = new AtomicInteger();

    @Override
    public boolean traces(Nonce nonce, long sequence) {
      asked.incrementAndGet();
      return false;
    }

    @Override
    public Object caller() {
      return this;
    }

    @Override
    public Ending submitted(@Nullable GroupId group, Command command, Object caller) {
      throw new AssertionError("no command is traced");
    }

    @Override
    public void applied(Applied applied) {
      throw new AssertionError("no command is traced");
    }
  }

  /** A generic base class whose result type is bound only in a subclass. */
  abstract static class StatelessMachine<R> implements TypedStateMachine<String, R, String> {
    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }

  /** Returns the consensus time for a command and the applied index for a query. */
  static class ClockMachine extends StatelessMachine<Total> {
    @Inject
    ClockMachine() {}

    @Override
    public Total applyTyped(String command, ApplyContext context) {
      return new Total(context.timeNanos());
    }

    @Override
    public Total queryTyped(String query, QueryContext context) {
      return new Total(context.index());
    }
  }

  @Singleton
  static final class SingletonClockMachine extends ClockMachine {
    @Inject
    SingletonClockMachine() {}
  }

  static final class CustomCodecMachine extends ClockMachine {
    @Inject
    CustomCodecMachine() {}

    @Override
    public Codec<Total> results() {
      return Codec.of(total -> new byte[0], bytes -> new Total(-1));
    }
  }

  private static QuorateNode start(Injector injector, Key<QuorateNode> key) {
    QuorateNode node = injector.getInstance(key);
    node.start();
    return node;
  }

  private static QuorateNode start(Injector injector) {
    return start(injector, Key.get(QuorateNode.class));
  }

  @Test
  void handlersListenersAndTasksCanInjectTheLogsAndTheNode() {
    Module replica =
        QuorateModule.builder(raft("shop", directory))
            .stateMachine(Shop.class)
            .effect("payments", Worker.class)
            .onRole(Worker.class)
            .whileLeading(Worker.class)
            .tracer(Key.get(CommandTracer.class))
            .build();
    CountingTracer tracer = new CountingTracer();
    Module own =
        binder -> {
          binder.bind(Worker.class);
          binder.bind(CommandTracer.class).toInstance(tracer);
        };
    Injector injector = Guice.createInjector(Stage.PRODUCTION, STRICT, APP, own, replica);

    try (QuorateNode node = start(injector)) {
      Worker worker = injector.getInstance(Worker.class);
      assertThat(worker.readByHandler.join()).isEqualTo(new Total(7));
      assertThat(worker.groupOfLeader.join()).isEqualTo("shop");
      byte[] command = Codec.of(Command.class).encode(new Paid("ben", 1));
      node.log().openSession().join().submit(command).join();
      assertThat(tracer.asked).hasPositiveValue();
    }
  }

  @Test
  void anInjectedLogWorksOnlyWhileTheNodeRuns() {
    Injector injector =
        Guice.createInjector(
            QuorateModule.builder(raft("time", directory))
                .stateMachine(ClockMachine.class)
                .build());
    TypedLog<String, Total, String> log = injector.getInstance(TIME);
    assertThat(directory).isEmptyDirectory();
    assertNotRunning(log.log());

    try (var _ = start(injector)) {
      log.close();
      assertThat(log.submitIdempotent("now").join().index()).isPositive();
    }
    assertNotRunning(log.log());
  }

  private static void assertNotRunning(ReplicatedLog log) {
    CompletableFuture<Receipt> call = log.submitIdempotent(new byte[0]);
    assertThatThrownBy(call::join).cause().isInstanceOf(Closed.class).hasMessageContaining("n1");
    assertThatThrownBy(() -> log.watch(1)).isInstanceOf(Closed.class);
  }

  @Test
  void groupsWithTheSameClassHaveSeparateStatesAndBackends() {
    Module eu =
        QuorateModule.builder(Fixtures.settings("eu", directory), "n1")
            .stateMachine(Shop.class)
            .annotatedWith(Eu.class)
            .build();
    Module us =
        QuorateModule.builder(Fixtures.settings("us", directory), "n1")
            .stateMachine(Shop.class)
            .build();
    Module backends = Modules.combine(new VsrModule().annotatedWith(Eu.class), new RaftModule());
    Injector injector = Guice.createInjector(STRICT, APP, eu, us, backends);

    try (QuorateNode euNode = start(injector, Key.get(QuorateNode.class, Eu.class));
        QuorateNode usNode = start(injector)) {
      var euShop = injector.getInstance(SHOP.withAnnotation(Eu.class));
      var usShop = injector.getInstance(SHOP);
      assertThat(euShop.submitIdempotent(new Paid("ann", 1)).join().result().cents()).isEqualTo(1);
      assertThat(usShop.submitIdempotent(new Paid("ann", 2)).join().result().cents()).isEqualTo(2);
      assertThat(euNode.config().backend()).isEqualTo("vsr");
      assertThat(usNode.config().backend()).isEqualTo("raft");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSharedStateMachineIsRefused(boolean strict) {
    Module rules = strict ? STRICT : Modules.EMPTY_MODULE;
    Module singleton = binder -> binder.bind(SingletonClockMachine.class);
    ClockMachine instance = new ClockMachine();

    assertThatThrownBy(() ->
            Guice.createInjector(
                rules,
                singleton,
                group("a").stateMachine(SingletonClockMachine.class).build(),
                group("b").stateMachine(SingletonClockMachine.class).build()))
        .isInstanceOf(CreationException.class)
        .hasMessageContaining("the replicas a/n1 and b/n1 share one instance");
    assertThatThrownBy(() ->
            Guice.createInjector(
                rules,
                group("a").stateMachine(instance).build(),
                group("b").stateMachine(instance).build()))
        .hasMessageContaining("share one instance");
  }

  private QuorateModule.Builder group(String name) {
    return QuorateModule.builder(raft(name, directory)).annotatedWith(named(name));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void storageNetworkAndClockCanBeOverridden(boolean withOtherModules) {
    Module replica =
        QuorateModule.builder(raft("t", directory)).stateMachine(ClockMachine.class).build();
    Module production = withOtherModules ? Modules.combine(replica, new RaftModule()) : replica;
    StubNetwork network = new StubNetwork();
    Module fakes =
        binder -> {
          binder.bind(StorageEngine.class).toInstance(new MemoryStorage());
          binder.bind(Network.class).toInstance(network);
          binder.bind(Clock.class).toInstance(() -> new Now(System.nanoTime(), 0));
        };
    Injector injector = Guice.createInjector(Modules.override(production).with(fakes));

    try (var _ = start(injector)) {
      Total time = injector.getInstance(TIME).submitIdempotent("now").join().result();
      assertThat(time.cents()).isBetween(0L, Duration.ofMinutes(1).toNanos());
    }
    assertThat(network.opened).isTrue();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void objectStorageOverrideSurvivesBackendSwitches() throws IOException, BackendSwitchException {
    Path configured = directory.resolve("configured");
    Path bound = directory.resolve("bound");
    ObjectStore store = DirectoryObjectStore.open(bound);
    Module replica =
        QuorateModule.builder(raft("t", directory)).stateMachine(ClockMachine.class).build();
    Module override = binder -> binder.bind(ObjectStorage.class).toInstance((group, node) -> store);
    Injector injector = Guice.createInjector(Modules.override(replica).with(override));
    var s3 =
        QuorateConfig.builder().set("s3.store", "folder").set("s3.folder", configured.toString());

    try (QuorateNode node = start(injector);
        QuorateClient client = QuorateClient.connect(node.config().groupConfig())) {
      for (String backend : List.of("s3", "vsr", "s3")) {
        injector.getInstance(TIME).submit("now").join();
        var options =
            backend.equals("s3")
                ? BackendSwitchOptions.to(backend, s3)
                : BackendSwitchOptions.to(backend);
        client.switchBackend(options.withForce(true));
        assertThat(node.backend()).isEqualTo(backend);
      }
    }
    assertThat(bound).isDirectoryRecursivelyContaining("glob:**/root*");
    assertThat(configured).doesNotExist();
  }

  @Test
  void anOverrideWithAnAnnotationAffectsOnlyItsGroup() {
    Module a = group("a").stateMachine(ClockMachine.class).build();
    Module b = group("b").stateMachine(ClockMachine.class).build();
    Module memory =
        binder ->
            binder.bind(Key.get(StorageEngine.class, named("a"))).toInstance(new MemoryStorage());
    Injector injector = Guice.createInjector(STRICT, Modules.override(a, b).with(memory));

    try (QuorateNode first = start(injector, Key.get(QuorateNode.class, named("a")));
        QuorateNode second = start(injector, Key.get(QuorateNode.class, named("b")))) {
      assertThat(first.config().dataDirectory()).doesNotExist();
      assertThat(second.config().dataDirectory()).isNotEmptyDirectory();
    }
  }

  @Test
  void aClientModuleBindsTheSameLogsWithoutTheStateMachinesDependencies() throws Exception {
    QuorateConfig config = raft("shop", directory);
    Module replica =
        QuorateModule.builder(config)
            .stateMachine(Shop.class)
            .effect("payments", Bank.class)
            .build();
    Module client =
        QuorateClientModule.builder(config.groupConfig())
            .stateMachine(Shop.class)
            .settings(ClientSettings.DEFAULT.withTimeout(Duration.ofSeconds(20)))
            .build();
    Injector remote = Guice.createInjector(STRICT, client, binder -> binder.bind(Checkout.class));

    try (var _ = start(Guice.createInjector(APP, replica));
        var _ = remote.getInstance(QuorateClient.class)) {
      remote.getInstance(ReplicatedLog.class).close();
      assertThat(remote.getInstance(Checkout.class).buy("ann", "pear")).isEqualTo(new Total(120));
    }
    assertThatThrownBy(() -> remote.getInstance(SHOP).read("ann", LINEARIZABLE).join())
        .hasCauseInstanceOf(Closed.class);
  }

  @Test
  void anAnnotatedClientUsesTheCodecsThatTheStateMachineDeclares() {
    QuorateConfig config = raft("time", directory);
    Injector injector =
        Guice.createInjector(
            STRICT,
            QuorateModule.builder(config).stateMachine(CustomCodecMachine.class).build(),
            QuorateClientModule.builder(config.groupConfig())
                .stateMachine(CustomCodecMachine.class)
                .annotatedWith(Eu.class)
                .build());

    try (var _ = start(injector);
        var _ = injector.getInstance(Key.get(QuorateClient.class, Eu.class))) {
      var remote = injector.getInstance(TIME.withAnnotation(Eu.class));
      assertThat(remote.submitIdempotent("now").join().result()).isEqualTo(new Total(-1));
    }
  }

  @Test
  void anInterceptedStateMachineKeepsItsNameAndItsQueries() {
    AtomicInteger intercepted = new AtomicInteger();
    Module interceptor =
        binder ->
            binder.bindInterceptor(
                Matchers.subclassesOf(ClockMachine.class),
                method -> !method.isSynthetic(),
                call -> {
                  intercepted.incrementAndGet();
                  return call.proceed();
                });
    QuorateConfig config = raft("time", directory);
    Injector injector =
        Guice.createInjector(
            interceptor, QuorateModule.builder(config).stateMachine(ClockMachine.class).build());
    ClockMachine enhanced = injector.getInstance(ClockMachine.class);
    assertThat(enhanced.getClass().getName()).contains("$$EnhancerByGuice$$");
    assertThat(enhanced.name()).isEqualTo(ClockMachine.class.getName());

    // Simulate an earlier release, which stored the name of the Guice-generated subclass in its
    // snapshots.
    ClockMachine released =
        new ClockMachine() {
          @Override
          public String name() {
            return enhanced.getClass().getName();
          }
        };
    long index;
    try (QuorateNode node = QuorateNode.start(config, released)) {
      index = TypedLog.of(node.log(), released).submitIdempotent("now").join().index();
      node.takeSnapshot().join();
    }

    intercepted.set(0);
    try (var _ = start(injector)) {
      Total answer = injector.getInstance(TIME).read("index", LINEARIZABLE).join();
      assertThat(answer.cents()).isGreaterThanOrEqualTo(index);
    }
    assertThat(intercepted).hasPositiveValue();
    assertThatThrownBy(() -> QuorateNode.start(config, new SingletonClockMachine()).close())
        .hasMessageContaining("snapshot was written by state machine");
  }
}
