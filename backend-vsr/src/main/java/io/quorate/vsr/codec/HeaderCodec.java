// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.codec;

import static io.quorate.core.port.WireValues.entry;

import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.WireValues;
import io.quorate.vsr.codec.proto.HashHead;
import io.quorate.vsr.codec.proto.IncarnationHead;
import io.quorate.vsr.codec.proto.LogShapeHead;
import io.quorate.vsr.codec.proto.RunHead;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.RecoveryCount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the header fields that several messages share. */
final class HeaderCodec {
  private HeaderCodec() {}

  static void setHashIfPresent(@Nullable ChainHash hash, Consumer<HashHead> setter) {
    if (hash != null) {
      setter.accept(encode(hash));
    }
  }

  private static HashHead encode(ChainHash hash) {
    return HashHead.newBuilder().setHigh(hash.high()).setLow(hash.low()).build();
  }

  static ChainHash decodeHash(HashHead head) {
    return new ChainHash(head.getHigh(), head.getLow());
  }

  static LogShapeHead encode(LogSummary summary) {
    LogShapeHead.Builder head =
        LogShapeHead.newBuilder()
            .setBase(summary.base())
            .setBaseView(summary.baseView())
            .setOp(summary.op());
    for (LogSummary.Run run : summary.runs()) {
      head.addRuns(RunHead.newBuilder().setFirstOp(run.firstOp()).setView(run.view()));
    }
    setHashIfPresent(summary.hash(), head::setHash);
    return head.build();
  }

  static LogSummary decodeLogSummary(LogShapeHead head) throws MalformedMessage {
    List<LogSummary.Run> runs = new ArrayList<>(head.getRunsCount());
    for (RunHead run : head.getRunsList()) {
      runs.add(new LogSummary.Run(run.getFirstOp(), run.getView()));
    }
    String error = LogSummary.validate(head.getBase(), head.getBaseView(), runs, head.getOp());
    if (error != null) {
      throw new MalformedMessage("invalid log summary: " + error);
    }
    return new LogSummary(
        head.getBase(),
        head.getBaseView(),
        runs,
        head.getOp(),
        head.hasHash() ? decodeHash(head.getHash()) : null);
  }

  static List<Entry> decodeEntries(long view, List<byte[]> frames) throws MalformedMessage {
    return WireValues.entries(
        frames,
        view,
        (before, entry) ->
            entry.slot() == before.slot() + 1
                && entry.epoch() >= before.epoch()
                && entry.parentHash().equals(before.hash()));
  }

  static List<IncarnationHead> encode(List<RecoveryCount> recoveryCounts) {
    List<IncarnationHead> heads = new ArrayList<>(recoveryCounts.size());
    for (RecoveryCount each : recoveryCounts) {
      heads.add(
          IncarnationHead.newBuilder()
              .setNode(each.node().value())
              .setNumber(each.number())
              .setNonce(each.nonce())
              .build());
    }
    return heads;
  }

  static List<RecoveryCount> decodeRecoveryCounts(List<IncarnationHead> heads)
      throws MalformedMessage {
    List<RecoveryCount> recoveryCounts = new ArrayList<>(heads.size());
    for (IncarnationHead head : heads) {
      recoveryCounts.add(
          new RecoveryCount(
              decodeNodeId(head.getNode()),
              requirePositive(head.getNumber(), "incarnation"),
              head.getNonce()));
    }
    return recoveryCounts;
  }

  private static NodeId decodeNodeId(String name) throws MalformedMessage {
    try {
      return NodeId.of(name);
    } catch (IllegalArgumentException e) {
      throw new MalformedMessage("invalid node ID '" + name + "'", e);
    }
  }

  static long requirePositive(long value, String fieldName) throws MalformedMessage {
    if (value <= 0) {
      throw new MalformedMessage(fieldName + " must be positive, was " + value);
    }
    return value;
  }
}
