// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Refinement tests: {@code docs/protocol/models/Paxos.tla} must allow every step of a simulated
 * replica.
 *
 * <p>{@link io.quorate.paxos.model.PaxosSpecification} implements the model's variables and
 * actions, and {@link io.quorate.paxos.model.PaxosRefinementMapping} maps replica steps to those
 * actions.
 *
 * <p>Starting point: {@link io.quorate.paxos.model.RefinementTest}.
 */
package io.quorate.paxos.model;
