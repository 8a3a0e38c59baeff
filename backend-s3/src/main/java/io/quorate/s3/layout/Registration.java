// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.api.NodeId;
import io.quorate.core.log.ByteWriter;
import java.util.UUID;

/**
 * Says where a replica of the group is: a small object for each, beside the root. Nothing about
 * safety depends on it, only who talks to whom.
 *
 * @param address host and port; empty: as the configuration of each replica says
 * @param incarnation whom the object was written by
 * @param own whether that is the replica itself; if not, it is of a release that does not register,
 *     and the leader that hears it did
 */
public record Registration(NodeId node, String address, UUID incarnation, boolean own) {

  /** The object as bytes. */
  public byte[] bytes(UUID group) {
    ByteWriter fields = new ByteWriter();
    fields.putText(node.value()).putText(address).putInt(own ? 1 : 0);
    return new Envelope(Envelope.Kind.NODE, group, 0, 0, 0, incarnation).wrap(fields.toBytes());
  }

  /**
   * Reads a registration. Behind its fields may be others, of later releases.
   *
   * @throws CorruptObject if it is damaged, of another group, or of another replica
   */
  public static Registration decode(String key, UUID group, NodeId node, byte[] object)
      throws CorruptObject {
    Envelope envelope = Envelope.of(key, object);
    envelope.expect(key, group, 0, 0, 0);
    if (envelope.kind() != Envelope.Kind.NODE) {
      throw new CorruptObject(key, "it is a " + envelope.kind() + ", not a registration");
    }
    var fields = Envelope.fields(key, object);
    String name = fields.getText();
    if (!name.equals(node.value())) {
      throw new CorruptObject(key, "it is the registration of " + name);
    }
    return new Registration(node, fields.getText(), envelope.writer(), fields.getFlag());
  }
}
