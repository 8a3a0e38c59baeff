// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

/**
 * The record of the data directory that holds a member's name.
 *
 * @param id the directory's random id, or 0 if the name was left vacant
 * @param slot the slot of the record
 */
public record MemberDirectory(long id, long slot) {}
