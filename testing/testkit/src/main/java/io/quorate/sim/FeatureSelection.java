// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The parsed argument of {@link Simulation#features}.
 *
 * @param random whether the seed selects further features
 */
record FeatureSelection(
    String text, boolean random, List<SimFeature> required, List<SimFeature> excluded) {
  static final FeatureSelection NONE = new FeatureSelection("none", false, List.of(), List.of());
  static final FeatureSelection RANDOM = parse("random");

  static FeatureSelection parse(String text) {
    if (text.equals(NONE.text)) {
      return NONE;
    }
    boolean random = false;
    List<SimFeature> required = new ArrayList<>();
    List<SimFeature> excluded = new ArrayList<>();
    for (String word : text.split(",", -1)) {
      if (word.equals("random")) {
        random = true;
      } else if (word.equals(NONE.text)) {
        throw new IllegalArgumentException("\"none\" cannot be combined with other features");
      } else if (word.startsWith("-")) {
        excluded.add(SimFeature.named(word.substring(1)));
      } else {
        required.add(SimFeature.named(word));
      }
    }
    for (SimFeature feature : excluded) {
      if (required.contains(feature)) {
        throw new IllegalArgumentException(
            '"' + feature.word() + "\" is both selected and excluded. Remove one of them");
      }
      if (!random) {
        throw new IllegalArgumentException(
            "only a random feature can be excluded, as in \"random,-" + feature.word() + '"');
      }
    }
    return new FeatureSelection(text, random, required, excluded);
  }

  boolean isNone() {
    return !random && required.isEmpty();
  }

  /** Returns the required features, and those eligible ones that the seed selects. */
  List<SimFeature> select(long seed, Predicate<SimFeature> eligible) {
    List<SimFeature> selected = new ArrayList<>(required);
    for (SimFeature feature : SimFeature.values()) {
      if (random
          && !excluded.contains(feature)
          && feature.isSelectedBy(seed)
          && eligible.test(feature)) {
        selected.add(feature);
      }
    }
    return selected;
  }
}
