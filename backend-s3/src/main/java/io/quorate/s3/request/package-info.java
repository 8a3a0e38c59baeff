// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Request handling shared by the object store implementations. It ensures that each
 * request completes exactly once, within its timeout.
 *
 * <p>Starting point: {@link io.quorate.s3.request.InFlightRequests}.
 */
@NullMarked
package io.quorate.s3.request;

import org.jspecify.annotations.NullMarked;
