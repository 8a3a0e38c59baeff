// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** What released commits wrote, and what was written for them, used with today's classes. */
@NullMarked
package io.quorate.it.released;

import org.jspecify.annotations.NullMarked;
