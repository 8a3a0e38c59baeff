// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Checks that an object store provides the guarantees that the log depends on, before a
 * group is created in it. The probe tests each guarantee and also runs concurrent writers, because
 * many stores are correct only for sequential requests.
 *
 * <p>Starting points: {@link io.quorate.s3.probe.StoreProbe}, {@link
 * io.quorate.s3.probe.StoreRequirement}.
 */
@NullMarked
package io.quorate.s3.probe;

import org.jspecify.annotations.NullMarked;
