// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The interface between the log's recovery logic (verification, faulty slots, lost-tail
 * detection) and the engines that store the log.
 *
 * <p>Starting points: {@link io.quorate.disk.files.LogFiles}, then {@link
 * io.quorate.disk.files.LogWriteBatch}.
 */
@NullMarked
package io.quorate.disk.files;

import org.jspecify.annotations.NullMarked;
