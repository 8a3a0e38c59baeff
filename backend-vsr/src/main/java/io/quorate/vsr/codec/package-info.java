// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The wire format of VSR messages.
 *
 * <p>Starting point: {@link io.quorate.vsr.codec.VsrCodec}.
 */
@NullMarked
package io.quorate.vsr.codec;

import org.jspecify.annotations.NullMarked;
