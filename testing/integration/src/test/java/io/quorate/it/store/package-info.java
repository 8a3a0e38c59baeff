// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Tests the S3 adapter and the object store compatibility check against third-party servers. */
@NullMarked
package io.quorate.it.store;

import org.jspecify.annotations.NullMarked;
