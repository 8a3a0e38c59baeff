// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Request handling outside a replica. The object store implementations use {@link
 * io.quorate.s3.request.InFlightRequests} to complete each request exactly once, within its
 * timeout. Tools use {@link io.quorate.s3.request.GroupObjects} for blocking access to a group.
 */
@NullMarked
package io.quorate.s3.request;

import org.jspecify.annotations.NullMarked;
