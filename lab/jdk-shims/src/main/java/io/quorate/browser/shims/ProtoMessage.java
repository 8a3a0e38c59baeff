// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** The base class of the protobuf messages that {@code src/build/ProtoGenerator.java} generates. */
public abstract class ProtoMessage {
  /** Writes all fields that have non-default values, in field number order. */
  protected abstract void write(ProtoWriter out);

  /** Serializes this message in the protobuf wire format. */
  public final byte[] toByteArray() {
    ProtoWriter out = new ProtoWriter();
    write(out);
    return out.bytes();
  }
}
