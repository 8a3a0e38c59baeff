// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.api.NodeId;
import io.quorate.core.log.ByteWriter;
import java.util.UUID;

/**
 * A small object that publishes a replica's address. Registrations are used only for member
 * discovery, so they do not affect safety.
 *
 * @param address the host and port, or empty to use each replica's configured address for the node
 * @param runId the run ID of the process that wrote the object
 */
public record MemberRegistration(NodeId node, String address, UUID runId) {

  /** Encodes this registration as an object. */
  public byte[] encode(UUID group) {
    ByteWriter fields = new ByteWriter();
    fields.putText(node.value()).putText(address).putInt(1); // An unused flag of format 1.
    return new ObjectHeader(ObjectHeader.ObjectType.NODE, group, 0, 0, 0, runId)
        .wrap(fields.toBytes());
  }

  /**
   * Decodes a registration, ignoring the fields after the address.
   *
   * @throws CorruptObjectException if it is corrupt or belongs to another group or replica
   */
  public static MemberRegistration decode(String key, UUID group, NodeId node, byte[] object)
      throws CorruptObjectException {
    ObjectHeader header = ObjectHeader.decode(key, object);
    header.verifyMatches(key, group, 0, 0, 0);
    if (header.kind() != ObjectHeader.ObjectType.NODE) {
      throw new CorruptObjectException(
          key, "expected a member registration, found " + header.kind());
    }
    var fields = ObjectHeader.bodyReader(key, object);
    String name = fields.getText();
    if (!name.equals(node.value())) {
      throw new CorruptObjectException(
          key, "the member registration belongs to node " + name + ", expected " + node);
    }
    return new MemberRegistration(node, fields.getText(), header.writer());
  }
}
