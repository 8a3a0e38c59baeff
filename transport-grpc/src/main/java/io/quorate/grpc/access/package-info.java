// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Who may do what at a replica: names from certificates and tokens, and what the group's
 * settings grant them.
 *
 * <p>Starting point: {@link io.quorate.grpc.access.Access}.
 */
@NullMarked
package io.quorate.grpc.access;

import org.jspecify.annotations.NullMarked;
