// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the event log sample. */
@NullMarked
package io.quorate.samples.eventlog;

import org.jspecify.annotations.NullMarked;
