// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import org.jspecify.annotations.Nullable;

/**
 * A change to a setting, used both as the command and as the published event.
 *
 * @param value the new value, or null to remove the setting
 */
record SettingChange(String service, String setting, @Nullable String value) {}
