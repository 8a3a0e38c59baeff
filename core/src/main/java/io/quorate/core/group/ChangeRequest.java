// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * A membership change request to the leader.
 *
 * @param from the expected current configuration, or null to accept any
 * @param forced whether to proceed even if the group may lose its quorum
 */
public record ChangeRequest(MemberChange change, @Nullable Configuration from, boolean forced) {
  private static final int ADD = 1;
  private static final int ADD_LEARNER = 2;
  private static final int REPLACE = 3;
  private static final int REMOVE = 4;
  private static final int MOVE = 5;

  /** Encodes this request. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter();
    out.putByte(forced ? 1 : 0);
    switch (change) {
      case MemberChange.Add add ->
          write(out, add.learner() ? ADD_LEARNER : ADD, add.node(), add.address(), "");
      case MemberChange.Replace replace ->
          write(out, REPLACE, replace.node(), replace.address(), replace.gone().value());
      case MemberChange.Remove remove -> write(out, REMOVE, remove.node(), "", "");
      case MemberChange.Move move -> write(out, MOVE, move.node(), move.address(), "");
    }
    return from == null ? out.toBytes() : out.putRaw(from.encode()).toBytes();
  }

  private static void write(
      ByteWriter out, int kind, NodeId node, String address, String replaced) {
    out.putByte(kind).putShortText(node.value()).putShortText(address).putShortText(replaced);
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the request is malformed or from a later release
   */
  public static ChangeRequest decode(byte[] bytes) {
    try {
      var in = new ByteReader<>(bytes, Configuration.MALFORMED);
      boolean forced = in.getByte() == 1;
      int kind = in.getByte();
      NodeId node = NodeId.of(in.getShortText());
      String address = in.getShortText();
      String replaced = in.getShortText();
      MemberChange change =
          switch (kind) {
            case ADD -> new MemberChange.Add(node, address, false);
            case ADD_LEARNER -> new MemberChange.Add(node, address, true);
            case REPLACE -> new MemberChange.Replace(NodeId.of(replaced), node, address);
            case REMOVE -> new MemberChange.Remove(node);
            case MOVE -> new MemberChange.Move(node, address);
            default ->
                throw new IllegalArgumentException(
                    "membership change type " + kind + " is not supported by this release");
          };
      byte[] rest = in.getRaw(in.remaining());
      return new ChangeRequest(
          change, rest.length == 0 ? null : Configuration.decode(rest), forced);
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("malformed membership change request", e);
    }
  }
}
