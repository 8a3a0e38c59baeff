// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import java.util.List;

/**
 * Statistics of the queue.
 *
 * @param messages the number of messages, excluding dead letters
 * @param receivable the number of messages that can be received now
 * @param deadLetters the bodies of the first dead letters
 */
public record Attributes(int messages, int receivable, List<String> deadLetters) {}
