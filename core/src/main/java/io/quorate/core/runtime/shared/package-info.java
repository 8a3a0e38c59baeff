// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: The queues, published state and helpers that several of a replica's threads use. */
@NullMarked
package io.quorate.core.runtime.shared;

import org.jspecify.annotations.NullMarked;
