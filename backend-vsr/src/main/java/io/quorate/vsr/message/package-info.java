// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The messages that VSR replicas exchange, and the log summary that several of them
 * carry.
 *
 * <p>Starting points: {@link io.quorate.vsr.message.VsrMessage}, {@link
 * io.quorate.vsr.message.LogSummary}.
 */
@NullMarked
package io.quorate.vsr.message;

import org.jspecify.annotations.NullMarked;
