// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** Two versions of a cash register. The second adds refunds, a fee and a snapshot format. */
final class CashRegisterStateMachines {
  private CashRegisterStateMachines() {}

  sealed interface OldCommand {
    record Pay(long cents) implements OldCommand {}
  }

  sealed interface NewCommand {
    record Pay(long cents) implements NewCommand {}

    record Refund(long cents) implements NewCommand {}
  }

  record Total(long cents) {}

  static class RegisterV1 implements TypedStateMachine<OldCommand, Total, String> {
    long total;

    @Override
    public String name() {
      return "till";
    }

    @Override
    public Total applyTyped(OldCommand command, ApplyContext context) {
      long cents = ((OldCommand.Pay) command).cents();
      if (cents == 0) {
        throw new IllegalArgumentException("zero");
      }
      total += cents;
      return new Total(total);
    }

    @Override
    public Total queryTyped(String query) {
      return new Total(total);
    }

    @Override
    public SnapshotSource capture() {
      long captured = total;
      return out -> new DataOutputStream(out).writeLong(captured);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      total = new DataInputStream(in).readLong();
    }
  }

  static class RegisterV2 implements TypedStateMachine<NewCommand, Total, String> {
    long total;
    long fees;
    int format = 1;

    @Override
    public String name() {
      return "till";
    }

    @Override
    public int version() {
      return 2;
    }

    @Override
    public void upgrade(int fromVersion, ApplyContext context) {
      format = 2;
    }

    @Override
    public int requiredVersionTyped(NewCommand command) {
      return command instanceof NewCommand.Refund ? 2 : 1;
    }

    long fee(ApplyContext context) {
      return context.version() >= 2 ? 1 : 0;
    }

    @Override
    public Total applyTyped(NewCommand command, ApplyContext context) {
      switch (command) {
        case NewCommand.Pay pay -> {
          if (pay.cents() == 0) {
            throw new IllegalArgumentException("a payment must not be zero");
          }
          total += pay.cents() - fee(context);
          fees += fee(context);
        }
        case NewCommand.Refund refund -> total -= refund.cents();
      }
      return new Total(total);
    }

    @Override
    public Total queryTyped(String query, QueryContext context) {
      return new Total(context.version() >= 2 ? total + fees + 1 : total);
    }

    @Override
    public int snapshotVersion() {
      return format;
    }

    @Override
    public SnapshotSource capture() {
      long[] fields = format == 1 ? new long[] {total} : new long[] {fees, total};
      return out -> {
        for (long field : fields) {
          new DataOutputStream(out).writeLong(field);
        }
      };
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      DataInputStream data = new DataInputStream(in);
      format = version;
      fees = version == 1 ? 0 : data.readLong();
      total = data.readLong();
    }
  }
}
