// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Group membership and membership changes. This package performs no I/O.
 *
 * <p>Start with {@link io.quorate.core.group.Configuration}. {@link
 * io.quorate.core.group.MemberChange} describes an operator's request, and {@link
 * io.quorate.core.group.MembershipChangeRules} validates it.
 */
@NullMarked
package io.quorate.core.group;

import org.jspecify.annotations.NullMarked;
