// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Plugin interfaces for backends, transports and storage engines.
 *
 * <p>Starting points: {@link io.quorate.node.plugin.BackendPlugin}, {@link
 * io.quorate.node.plugin.TransportPlugin} and {@link io.quorate.node.plugin.StoragePlugin}. A
 * plugin is registered in {@code META-INF/services}. It reads its own configuration section and
 * returns a Guice module that does not yet open or start anything.
 */
@NullMarked
package io.quorate.node.plugin;

import org.jspecify.annotations.NullMarked;
