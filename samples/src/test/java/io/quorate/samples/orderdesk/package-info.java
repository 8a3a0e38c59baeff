// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests of the order desk sample. */
@NullMarked
package io.quorate.samples.orderdesk;

import org.jspecify.annotations.NullMarked;
