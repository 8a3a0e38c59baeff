// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.run;

import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ReadRefused;
import java.util.concurrent.CompletionException;

/** Classifies the failures of calls for background loops, which must survive an outage. */
public final class Failures {
  private Failures() {}

  /** Returns true if the same call may succeed later. */
  public static boolean isTemporary(CompletionException failure) {
    Throwable cause = failure.getCause();
    if (cause instanceof ReadRefused refused) {
      return refused.reason() == ReadRefused.Reason.UNAVAILABLE;
    }
    return cause instanceof ConsensusException
        && !(cause instanceof Closed || cause instanceof CommandFailed);
  }
}
