// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Refinement tests: {@code docs/protocol/models/Raft.tla} must allow every step of a simulated
 * replica.
 *
 * <p>{@link io.quorate.raft.model.RaftSpecification} implements the model's variables and actions,
 * and {@link io.quorate.raft.model.RaftRefinementMapping} maps replica steps to those actions.
 *
 * <p>Starting point: {@link io.quorate.raft.model.RefinementTest}.
 */
package io.quorate.raft.model;
