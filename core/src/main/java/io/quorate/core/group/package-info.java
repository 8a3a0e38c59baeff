// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Who is in a group, as its log says, and how that changes. Pure.
 *
 * <p>Starting points: {@link io.quorate.core.group.Configuration}, then {@link
 * io.quorate.core.group.MemberChange}, what operators ask for, and {@link
 * io.quorate.core.group.ChangeRules}, what is granted.
 */
@NullMarked
package io.quorate.core.group;

import org.jspecify.annotations.NullMarked;
