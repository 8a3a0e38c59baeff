// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The replica loop, which runs the protocol and executes the actions that it requests. It
 * never blocks.
 */
@NullMarked
package io.quorate.core.runtime.loop;

import org.jspecify.annotations.NullMarked;
