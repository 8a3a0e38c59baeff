// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the server cannot bind its address. The message gives the address and the fix. The
 * cause is an {@link java.net.UnknownHostException} if a DNS update could solve the problem.
 */
public final class ServerBindException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ServerBindException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
