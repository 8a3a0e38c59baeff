// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Membership, primary selection and quorum sizes.
 *
 * <p>Starting point: {@link io.quorate.vsr.protocol.group.GroupConfiguration}.
 */
@NullMarked
package io.quorate.vsr.protocol.group;

import org.jspecify.annotations.NullMarked;
