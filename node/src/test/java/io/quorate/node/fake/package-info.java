// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Fake backend, transport and storage plugins for configuration tests. */
@NullMarked
package io.quorate.node.fake;

import org.jspecify.annotations.NullMarked;
