// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Shared object store support, which gives each request exactly one result within its
 * timeout.
 *
 * <p>Starting point: {@link io.quorate.s3.request.InFlightRequests}.
 */
@NullMarked
package io.quorate.s3.request;

import org.jspecify.annotations.NullMarked;
