// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import org.jspecify.annotations.Nullable;

/**
 * Whether a replica still has the memory that it had when another one met it. If not, its folder is
 * an older copy, or the first one of a disk that is not the replica's: it would deny what it has
 * acknowledged and vote a second time, so it must take no part. Both sides ask this of both, and
 * find the same.
 */
final class Recollection {
  private Recollection() {}

  /**
   * What a replica has forgotten; null if nothing that is known of.
   *
   * @param who tells of itself
   * @param met how the other one remembers it
   */
  static @Nullable String forgotten(Greeting who, @Nullable Met met) {
    if (met == null || who.starts().isEmpty() || comesAnew(who, met.last())) {
      return null;
    }
    Start last = met.last();
    if (!who.starts().include(last)) {
      return "start " + last.number() + " of it, which its folder does not know";
    }
    boolean sameFolder = last.generation() == who.starts().generation();
    boolean restarted = !last.equals(who.starts().last());
    if (sameFolder && restarted && !who.recovering() && met.acknowledgedSlot() > who.lastSlot()) {
      return "that it had the log up to slot %s, where its folder ends at slot %s"
          .replaceFirst("%s", Long.toString(met.acknowledgedSlot()))
          .replaceFirst("%s", Long.toString(who.lastSlot()));
    }
    return null;
  }

  /**
   * Whether it takes the place of a lost disk and is not through with it, but was given too low a
   * generation, by a clock that went wrong.
   */
  static boolean comesAnew(Greeting who, Start last) {
    return who.recovering()
        && who.starts().generation() > 0
        && last.generation() >= who.starts().generation()
        && !who.starts().include(last);
  }
}
