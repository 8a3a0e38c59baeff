// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: JSON encoding of records, which keeps the samples readable. */
@NullMarked
package io.quorate.samples.json;

import org.jspecify.annotations.NullMarked;
