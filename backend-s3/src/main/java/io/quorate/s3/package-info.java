// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Consensus on an object store. The log consists of one segment per epoch, written and fenced
 * with conditional writes.
 */
@NullMarked
package io.quorate.s3;

import org.jspecify.annotations.NullMarked;
