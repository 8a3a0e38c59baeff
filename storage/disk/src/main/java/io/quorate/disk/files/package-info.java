// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The line between the rules of the log (proof, faulty slots, verdict about a lost end)
 * and the files that keep it: what the rules ask of them, whatever they are.
 *
 * <p>Starting points: {@link io.quorate.disk.files.LogFiles}, then {@link
 * io.quorate.disk.files.LogChanges}.
 */
@NullMarked
package io.quorate.disk.files;

import org.jspecify.annotations.NullMarked;
