// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Records as bytes, for samples that are to be read. */
@NullMarked
package io.quorate.samples.json;

import org.jspecify.annotations.NullMarked;
