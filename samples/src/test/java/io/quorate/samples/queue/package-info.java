// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the message queue sample. */
@NullMarked
package io.quorate.samples.queue;

import org.jspecify.annotations.NullMarked;
