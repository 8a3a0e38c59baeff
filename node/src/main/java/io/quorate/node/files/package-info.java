// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: File operations that depend on the operating system.
 *
 * <p>Starting point: {@link io.quorate.node.files.OperatingSystem}.
 */
@NullMarked
package io.quorate.node.files;

import org.jspecify.annotations.NullMarked;
