// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import java.time.Duration;

/**
 * Settings for scheduled backups.
 *
 * @param to the destination directory or address
 * @param every the interval between backups
 * @param keep the number of backups to retain
 */
public record BackupSettings(String to, Duration every, int keep) {}
