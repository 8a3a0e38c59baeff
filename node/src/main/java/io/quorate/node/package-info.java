// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * API: Classes for configuring, starting and stopping replicas and clients.
 *
 * <p>Starting points: {@link io.quorate.node.QuorateConfig} and {@link
 * io.quorate.node.QuorateNode}; {@link io.quorate.node.QuorateModule} and {@link
 * io.quorate.node.QuorateClientModule} for applications that use Guice.
 */
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;
