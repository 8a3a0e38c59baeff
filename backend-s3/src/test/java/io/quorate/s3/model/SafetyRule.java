// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/**
 * The safety rules of {@code docs/protocol/s3.md}. Each can be disabled to verify that the model
 * checker then finds a violation.
 */
enum SafetyRule {
  SEND_THE_SAME_BYTES_AGAIN,
  READ_BACK_WHAT_IS_UNCLEAR,
  ACKNOWLEDGE_WITHOUT_GAPS,
  GIVE_EACH_ROOT_A_NEW_NONCE,
  FENCE_BEFORE_TAKING_OVER,
  REPLACE_THE_ROOT_THAT_YOU_READ_FIRST,
  TAKE_A_NEW_EPOCH_AT_EACH_START,
  WAIT_OUT_THE_OLD_LEASE,
  ASK_THE_ROOT_ABOUT_FENCE_MARKERS_AND_GAPS,
  /**
   * Each entry's parent hash and epoch must be consistent with the previous entry. The model has no
   * hashes, so it checks only the epoch.
   */
  LINK_BY_HASH_AND_EPOCH,
  CHECK_THE_ROOT_AFTER_A_READ_HAS_COME,
  WAIT_FOR_WHAT_WAS_SENT_BEFORE_A_READ,
  COUNT_A_LEASE_FROM_THE_FIRST_SENDING,
  RAISE_THE_WATERMARK_BEFORE_DELETING,
  KEEP_THE_FENCE_MARKER_THAT_ENDS_AN_EPOCH
}
