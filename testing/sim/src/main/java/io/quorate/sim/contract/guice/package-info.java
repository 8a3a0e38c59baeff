// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: the tests that the Guice plugins of the quorum backends share. */
@NullMarked
package io.quorate.sim.contract.guice;

import org.jspecify.annotations.NullMarked;
