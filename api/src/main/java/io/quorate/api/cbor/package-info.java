// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Maps records to CBOR and back, for the default codecs. Start with {@link CborMapper}.
 */
@NullMarked
package io.quorate.api.cbor;

import org.jspecify.annotations.NullMarked;
