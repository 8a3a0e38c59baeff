// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Tests that run, kill and restart replica processes, and check the exit status and output of
 * commands.
 *
 * <p>Starting point: {@link io.quorate.it.process.MultiProcessCluster}.
 */
package io.quorate.it.process;
