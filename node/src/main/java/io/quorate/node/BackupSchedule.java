// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.plugin.BackupPlugin;

/**
 * The settings and destination of scheduled backups.
 *
 * @param location the destination, which is reopened for each backup
 */
record BackupSchedule(BackupSettings settings, BackupPlugin.Place location) {}
