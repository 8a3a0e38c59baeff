// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

/** A command is valid, but has a protobuf field or enum value that this code would ignore. */
public final class UnknownFieldException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  UnknownFieldException(String unknown) {
    super(unknown + ". Deploy the replicas before the clients that send it");
  }
}
