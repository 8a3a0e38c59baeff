// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Implements a node's {@code ObjectStorage} and {@code SharedLog} with a bucket or
 * directory.
 */
@NullMarked
package io.quorate.s3.storage;

import org.jspecify.annotations.NullMarked;
