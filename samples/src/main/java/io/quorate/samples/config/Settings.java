// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import java.util.TreeMap;

/**
 * The settings of one service.
 *
 * @param index the index of the last command that the settings reflect
 */
public record Settings(long index, TreeMap<String, String> values) {
  Settings after(SettingChange change, long changeIndex) {
    TreeMap<String, String> changed = new TreeMap<>(values);
    if (change.value() == null) {
      changed.remove(change.setting());
    } else {
      changed.put(change.setting(), change.value());
    }
    return new Settings(changeIndex, changed);
  }
}
