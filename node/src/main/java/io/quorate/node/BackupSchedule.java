// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.plugin.BackupPlugin;
import java.time.Duration;

/**
 * The settings and destination of scheduled backups.
 *
 * @param to the destination directory or address
 * @param every the interval between backups
 * @param keep the number of backups to retain
 * @param location the destination, which is reopened for each backup
 */
record BackupSchedule(String to, Duration every, int keep, BackupPlugin.Place location) {}
