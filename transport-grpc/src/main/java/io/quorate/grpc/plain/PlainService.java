// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import io.grpc.ServiceDescriptor;
import java.util.List;

/**
 * A plain service. The key-value store is in a module that depends on this one, so its service is
 * found with {@link java.util.ServiceLoader}.
 */
public interface PlainService {
  /** Returns the generated descriptor, for reflection. */
  ServiceDescriptor descriptor();

  /** Returns all methods of the descriptor. */
  List<PlainMethod<?, ?>> methods();

  /** Returns true if the state machine with this name understands the service's commands. */
  boolean supports(String stateMachine);
}
