// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.cbor.CborMapper;
import io.quorate.api.cbor.Layout;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.SnapshotMismatchException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests which changes of a state machine may read its log and snapshots. */
class MachineGuardTest {
  record Pay(String to, long cents) {}

  interface Appended {
    record Pay(String to, long cents, long fee) {}
  }

  interface Inserted {
    record Pay(String to, long fee, long cents) {}
  }

  interface Removed {
    record Pay(long cents) {}
  }

  record Renamed(String receiver, long amount) {}

  private final TestLog log = new TestLog();

  /** Lets each test choose the records of its state. */
  private static class Machine<C> implements TypedStateMachine<C, String, String> {
    private final Class<C> commandType;
    String name = "bank";
    int version = 1;
    int snapshotVersion = 1;
    byte[] state = {};
    Runnable onApply = () -> {};
    Supplier<byte[]> writer = () -> state;
    Consumer<byte[]> reader = bytes -> state = bytes;

    Machine(Class<C> commandType) {
      this.commandType = commandType;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public int version() {
      return version;
    }

    @Override
    public int snapshotVersion() {
      return snapshotVersion;
    }

    @Override
    public Codec<C> commands() {
      return Codec.of(commandType);
    }

    @Override
    public Codec<String> results() {
      return Codec.of(String.class);
    }

    @Override
    public Codec<String> queries() {
      return Codec.of(String.class);
    }

    @Override
    public String applyTyped(C command, ApplyContext context) {
      onApply.run();
      return "ok";
    }

    @Override
    public SnapshotSource capture() {
      return out -> out.write(writer.get());
    }

    @Override
    public void restore(InputStream in, int format) throws IOException {
      reader.accept(in.readAllBytes());
    }
  }

  private static Applier restore(TestSnapshot snapshot, StateMachine machine) throws IOException {
    return snapshot.restoreInto(applier(machine));
  }

  /** Restores a snapshot of the applier into a state machine. */
  private static Applier copy(Applier applier, StateMachine machine) throws IOException {
    return restore(TestSnapshot.of(applier), machine);
  }

  private static Applier applier(StateMachine machine) {
    return new Applier(GroupId.of("g"), machine, SessionLimits.DEFAULT);
  }

  private Entry describe(StateMachine machine) {
    return log.add(CommandKind.MACHINE, MachineDescription.of(machine).encode()).seal();
  }

  private Entry command() {
    return log.add(CommandKind.PLAIN, Codec.of(String.class).encode("")).seal();
  }

  @Test
  void logRefusesAnotherNameOrLayout() {
    Entry entry = describe(new Machine<>(Pay.class));
    var other = new Machine<>(Pay.class);
    other.name = "shop";

    assertThatThrownBy(() -> applier(other).apply(entry, null))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageContaining("belongs to the state machine bank, not to shop");
    assertThatThrownBy(() -> applier(new Machine<>(Inserted.Pay.class)).apply(entry, null))
        .hasMessageContaining("Pay.cents is component 2 in the log, but component 3 in this code")
        .hasMessageContaining("add new ones at the end");
  }

  @Test
  void compatibleCodeIsDeployedAndRolledBack() throws IOException {
    for (Class<?> type : List.of(Pay.class, Appended.Pay.class, Renamed.class, Pay.class)) {
      describe(new Machine<>(type));
    }
    for (Class<?> type : List.of(Pay.class, Appended.Pay.class, Renamed.class)) {
      Applier applier = applier(new Machine<>(type));
      log.entries.forEach(entry -> applier.apply(entry, null));
      assertThat(applier.guard().isOwnLogged()).isEqualTo(type.equals(Pay.class));
      assertThat(copy(applier, new Machine<>(Pay.class)).guard().isOwnLogged()).isTrue();
    }
  }

  @Test
  void descriptionFromAWrongLeaderHaltsNoCorrectReplica() throws IOException {
    Applier applier = applier(new Machine<>(Pay.class));
    applier.apply(describe(new Machine<>(Pay.class)), null);
    applier.apply(describe(new Machine<>(Inserted.Pay.class)), null);

    assertThat(applier.guard().isOwnLogged()).isTrue();
    assertThatThrownBy(() -> copy(applier, new Machine<>(Inserted.Pay.class)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("Pay.cents");
  }

  @Test
  void customCodecReleasesTheLoggedLayout() throws IOException {
    Machine<Pay> custom =
        new Machine<>(Pay.class) {
          @Override
          public Codec<Pay> commands() {
            return Codec.of(super.commands()::encode, super.commands()::decode);
          }
        };
    Applier applier = applier(custom);
    applier.apply(describe(new Machine<>(Inserted.Pay.class)), null);
    applier.apply(describe(custom), null);

    assertThat(copy(applier, new Machine<>(Pay.class)).appliedSlot()).isEqualTo(2);
  }

  private static Machine<String> reading(Class<?> state) {
    var machine = new Machine<>(String.class);
    machine.reader = Codec.of(state)::decode;
    return machine;
  }

  @Test
  void snapshotRefusesAReaderThatWouldMisreadIt() throws IOException {
    var machine = new Machine<>(String.class);
    machine.writer = () -> Codec.of(Pay.class).encode(new Pay("ann", 200));
    TestSnapshot snapshot = TestSnapshot.of(applier(machine));

    assertThatThrownBy(() -> restore(snapshot, reading(Inserted.Pay.class)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("Pay.cents is component 2 in the stored state");
    assertThatThrownBy(() -> restore(snapshot, reading(Removed.Pay.class)))
        .as("a failed restore")
        .isInstanceOf(SnapshotMismatchException.class);
    restore(snapshot, reading(Appended.Pay.class));
    restore(snapshot, reading(Renamed.class));
  }

  @Test
  void streamedSnapshotRefusesAReaderThatWouldMisreadIt() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(applier(streaming(new Pay("ann", 200), Pay.class)));

    assertThatThrownBy(() -> restore(snapshot, streaming(new Pay("", 0), Inserted.Pay.class)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("Pay.cents is component 2 in the stored state");
    restore(snapshot, streaming(new Pay("", 0), Appended.Pay.class));
  }

  private static Machine<String> streaming(Pay written, Class<?> read) {
    return new Machine<>(String.class) {
      @Override
      public SnapshotSource capture() {
        return out -> Codec.of(Pay.class).encodeTo(written, out);
      }

      @Override
      public void restore(InputStream in, int format) throws IOException {
        Codec.of(read).decodeFrom(in);
      }
    };
  }

  @Test
  void newSnapshotVersionMayChangeTheLayout() throws IOException {
    var machine = new Machine<>(String.class);
    machine.writer = () -> Codec.of(Pay.class).encode(new Pay("ann", 200));
    Machine<String> next = reading(Renamed.class);
    next.version = 2;
    next.snapshotVersion = 2;
    next.writer = () -> Codec.of(Inserted.Pay.class).encode(new Inserted.Pay("ann", 0, 200));
    TestSnapshot migrated = TestSnapshot.of(copy(applier(machine), next));

    List<Inserted.Pay> read = new ArrayList<>();
    next.reader = bytes -> read.add(Codec.of(Inserted.Pay.class).decode(bytes));
    restore(migrated, next);
    assertThat(read).containsExactly(new Inserted.Pay("ann", 0, 200));
  }

  /** Returns a state with bytes that an earlier build of the class {@link Pay} has encoded. */
  private Applier holdingAnEarlierPay(Machine<String> machine) {
    return holding(machine, Inserted.Pay.class, Pay.class.getName());
  }

  private Applier holding(Machine<String> machine, Class<?> components, String className) {
    List<Layout.Node> nodes = new ArrayList<>(CborMapper.layoutOf(Codec.of(components)).nodes());
    nodes.set(0, new Layout.Node(nodes.getFirst().kind(), className, nodes.getFirst().members()));
    Applier applier = applier(machine);
    applier.guard().held.restore(List.of(new HeldRecords.Held(1, 1, new Layout(nodes))));
    return applier;
  }

  @Test
  void heldRecordSurvivesSnapshotsAndHaltsACommandThatWouldMisreadIt() throws IOException {
    var machine = new Machine<>(String.class);
    machine.state = Codec.of(Pay.class).encode(new Pay("ann", 200));
    Applier applier = holding(machine, Pay.class, "moved.Pay");
    applier.apply(command(), null);
    var next = new Machine<>(String.class);
    TestSnapshot snapshot = TestSnapshot.of(copy(applier, next));
    Entry entry = command();

    next.onApply = () -> Codec.of(Inserted.Pay.class).decode(next.state);
    var replies = new RecordingReplyHandler();
    assertThatThrownBy(() -> restore(snapshot, next).apply(entry, replies))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageStartingWith("cannot apply command 2: Pay.cents is component 2");
    assertThat(replies.lines).isEmpty();

    next.onApply = () -> Codec.of(Appended.Pay.class).decode(next.state);
    restore(snapshot, next).apply(entry, replies);
    assertThat(replies.lines).hasSize(1);
  }

  @Test
  void commandRecordsTheLayoutsThatItEncodes() {
    var machine = new Machine<>(String.class);
    machine.onApply = () -> machine.state = Codec.of(Pay.class).encode(new Pay("ann", 200));
    Applier applier = applier(machine);
    applier.apply(command(), null);

    assertThat(applier.guard().held.list())
        .containsExactly(new HeldRecords.Held(1, 1, CborMapper.layoutOf(Codec.of(Pay.class))));
  }

  @Test
  void editedClassOfAHeldRecordIsRefusedAtTheRestore() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(holdingAnEarlierPay(new Machine<>(String.class)));

    assertThatThrownBy(() -> restore(snapshot, new Machine<>(String.class)))
        .isInstanceOf(SnapshotMismatchException.class)
        .hasMessageContaining("Pay.cents is component 3 in the stored state");
  }

  @Test
  void heldRecordChangesOnlyInANewSnapshotVersionThatIsActive() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(holdingAnEarlierPay(new Machine<>(String.class)));
    var next = new Machine<>(String.class);
    next.version = 2;
    next.onApply = () -> next.state = Codec.of(Pay.class).encode(new Pay("ann", 200));
    Entry early = new TestLog().add(CommandKind.PLAIN, Codec.of(String.class).encode("")).seal();
    log.add(CommandKind.OPEN_SESSION, GroupMetadata.versionProposal(2));
    Entry activated = command();

    assertThatThrownBy(() -> restore(snapshot, next).apply(activated, null))
        .hasMessageContaining("Pay.cents");
    next.snapshotVersion = 2;
    assertThatThrownBy(() -> restore(snapshot, next).apply(early, null))
        .hasMessageContaining("Pay.cents");

    Applier migrated = restore(snapshot, next);
    migrated.apply(activated, null);
    next.onApply = () -> Codec.of(Pay.class).decode(next.state);
    copy(migrated, next).apply(command(), null);
  }

  @Test
  void upgradeMayMigrateBeforeItRaisesTheSnapshotVersion() throws IOException {
    TestSnapshot snapshot = TestSnapshot.of(holdingAnEarlierPay(new Machine<>(String.class)));
    Machine<String> next =
        new Machine<>(String.class) {
          @Override
          public void upgrade(int fromVersion, ApplyContext context) {
            state = Codec.of(Pay.class).encode(new Pay("ann", 200));
            snapshotVersion = context.version();
          }
        };
    next.version = 2;
    next.onApply = () -> Codec.of(Pay.class).decode(next.state);
    log.add(CommandKind.OPEN_SESSION, GroupMetadata.versionProposal(2));
    Applier applier = restore(snapshot, next);
    applier.apply(command(), null);

    assertThat(applier.guard().held.list())
        .containsExactly(new HeldRecords.Held(2, 2, CborMapper.layoutOf(Codec.of(Pay.class))));
  }

  @Test
  void unrelatedRecordsMayShareASimpleName() throws IOException {
    byte[] stored = Codec.of(Removed.Pay.class).encode(new Removed.Pay(5));
    var machine = new Machine<>(String.class);
    machine.onApply =
        () -> {
          machine.state = Codec.of(Pay.class).encode(new Pay("ann", 200));
          Codec.of(Removed.Pay.class).decode(stored);
        };
    machine.writer = () -> Codec.of(Pay.class).encode(new Pay("ann", 200));
    machine.reader =
        bytes -> {
          Codec.of(Pay.class).decode(bytes);
          Codec.of(Removed.Pay.class).decode(stored);
        };
    Applier applier = applier(machine);
    copy(applier, machine);

    var replies = new RecordingReplyHandler();
    applier.apply(command(), replies);
    assertThat(replies.lines).hasSize(1);
    assertThat(copy(applier, machine).appliedSlot()).isEqualTo(1);
  }
}
