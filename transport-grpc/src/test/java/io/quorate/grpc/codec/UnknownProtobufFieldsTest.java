// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.quorate.api.GroupId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.session.SessionLimits;
import io.quorate.grpc.proto.CoreStatus;
import io.quorate.grpc.proto.StatusReply;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests commands that are, or contain, protobuf messages of a later version. */
class UnknownProtobufFieldsTest {
  private static final UnknownFieldSet FIELD_99 =
      UnknownFieldSet.newBuilder()
          .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();
  private static final StatusReply KNOWN =
      StatusReply.newBuilder()
          .putCounters("a", 1)
          .setCore(CoreStatus.newBuilder().setRole(CoreStatus.Role.LEADER))
          .addRoles(StatusReply.PastRole.getDefaultInstance())
          .build();
  private static final StatusReply UNKNOWN = KNOWN.toBuilder().setUnknownFields(FIELD_99).build();

  record Report(List<StatusReply> replies) {}

  private record Machine<C>(@Override Codec<C> commands)
      implements TypedStateMachine<C, String, String> {
    int submit(C command) {
      return requiredVersion(commands.encode(command));
    }

    @Override
    public Codec<String> results() {
      return Codec.of(String.class);
    }

    @Override
    public String applyTyped(C command, ApplyContext context) {
      if (context.index() == 2) {
        throw new IllegalStateException("fails");
      }
      return "ok";
    }

    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }

  @Test
  void unknownContentIsRefusedAtAnyDepth() {
    Map<StatusReply, String> refused =
        Map.of(
            UNKNOWN,
            "quorate.v1.StatusReply has the unknown field 99",
            KNOWN.toBuilder()
                .addRoles(StatusReply.PastRole.newBuilder().setUnknownFields(FIELD_99))
                .build(),
            "PastRole has the unknown field 99",
            KNOWN.toBuilder().setCore(CoreStatus.newBuilder().setRoleValue(77)).build(),
            "CoreStatus.role has the unknown enum value 77");
    var direct = new Machine<>(Codec.of(StatusReply.class));
    var plain = new Machine<>(Codec.of(StatusReply::toByteArray, StatusReply::parseFrom));
    var nested = new Machine<>(Codec.of(Report.class));

    refused.forEach((message, error) -> {
      assertThatThrownBy(() -> direct.submit(message)).hasMessageContaining(error);
      assertThatThrownBy(() -> plain.submit(message)).hasMessageContaining(error);
      assertThatThrownBy(() -> nested.submit(new Report(List.of(KNOWN, message))))
          .hasMessageContaining(error);
    });
    assertThat(direct.submit(KNOWN)).isEqualTo(1);
    assertThat(plain.submit(KNOWN)).isEqualTo(1);
    assertThat(nested.submit(new Report(List.of(KNOWN)))).isEqualTo(1);
    assertThat(new Machine<>(Codec.lenient(StatusReply.class)).submit(UNKNOWN)).isEqualTo(1);
  }

  @Test
  void loggedCommandsSucceedAndFailAsTheyDid() {
    var machine = new Machine<>(Codec.of(StatusReply.class));
    byte[] command = machine.commands().encode(UNKNOWN);
    var slab = new Slab.Writer(64);
    slab.append(CommandKind.PLAIN, 0, 0, 0, command, 0, command.length);
    slab.append(CommandKind.PLAIN, 0, 0, 0, command, 0, command.length);
    var applier = new Applier(GroupId.of("g"), machine, SessionLimits.DEFAULT);

    applier.apply(
        Entry.seal(slab.frame(), EntryKind.COMMANDS, 1, 1, 1, 2, 0, ChainHash.ROOT), null);

    assertThat(applier.appliedIndex()).isEqualTo(2);
    assertThat(applier.failureCount()).isEqualTo(1);
  }
}
