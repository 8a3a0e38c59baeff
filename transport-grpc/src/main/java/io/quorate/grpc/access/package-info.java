// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Authenticates callers by certificate or token, and authorizes them according to the
 * group's settings.
 *
 * <p>Starting point: {@link io.quorate.grpc.access.AccessControl}.
 */
@NullMarked
package io.quorate.grpc.access;

import org.jspecify.annotations.NullMarked;
