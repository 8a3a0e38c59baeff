// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Read-only inspection of a group's objects, without a replica. Use it to verify a backup
 * or to diagnose a halted replica.
 *
 * <p>Starting point: {@link io.quorate.s3.inspect.BucketInspector}.
 */
@NullMarked
package io.quorate.s3.inspect;

import org.jspecify.annotations.NullMarked;
