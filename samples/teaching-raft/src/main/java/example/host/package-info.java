// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: connects the teaching protocols to Quorate. Start reading at {@code Protocol}. */
@NullMarked
package example.host;

import org.jspecify.annotations.NullMarked;
