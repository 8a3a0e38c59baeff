// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * An abstract model of the S3 protocol, and a model checker for it.
 *
 * <p>A {@link io.quorate.s3.model.ModelState} consists of the bucket, the in-flight requests and
 * the replicas. A request may execute at any later time or never, and its response may be lost. The
 * model therefore covers a write that times out and executes after a takeover and a truncation.
 * {@link io.quorate.s3.model.ModelChecker} explores every interleaving within a {@link
 * io.quorate.s3.model.ModelBounds}, and {@link io.quorate.s3.model.RandomWalkExplorer} samples
 * larger scopes randomly. If any {@link io.quorate.s3.model.SafetyRule} is disabled, the search
 * must find a violation.
 *
 * <p>The rules are defined in {@code docs/protocol/s3.md}. The TLA+ specification is in {@code
 * docs/protocol/models}.
 *
 * <p>Starting point: {@link io.quorate.s3.model.ModelBounds}.
 */
package io.quorate.s3.model;
