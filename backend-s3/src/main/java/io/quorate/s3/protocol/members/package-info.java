// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Who belongs to the group: whoever reaches the bucket registers there, and is forgotten
 * when it is gone. Decides who talks to whom, and nothing about safety.
 *
 * <p>Starting points: {@link io.quorate.s3.protocol.members.Roster} is what one replica knows,
 * {@link io.quorate.s3.protocol.members.Registry} keeps it and the bucket up to date.
 */
@NullMarked
package io.quorate.s3.protocol.members;

import org.jspecify.annotations.NullMarked;
