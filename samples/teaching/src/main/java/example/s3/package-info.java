// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: a log in a bucket, for teaching. It is not for production. */
@NullMarked
package example.s3;

import org.jspecify.annotations.NullMarked;
