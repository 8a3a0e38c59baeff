// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Group membership. A replica joins by registering in the bucket and is removed after it
 * stops. Membership determines which replicas communicate and does not affect safety.
 *
 * <p>Starting points: {@link io.quorate.s3.protocol.members.MembershipView} is one replica's view,
 * and {@link io.quorate.s3.protocol.members.MemberRegistry} synchronizes it with the bucket.
 */
@NullMarked
package io.quorate.s3.protocol.members;

import org.jspecify.annotations.NullMarked;
