// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

/** The steps of a backend switch at which faults can be injected. */
public enum BackendSwitchStep {
  /** The operator has asked the leader to seal the log. */
  REQUESTED,
  /** A replica has applied the seal command and is about to write its snapshot. */
  SEALED,
  /** A replica is about to check, create or retire a log in the object store. */
  STORE_OPENED,
  /** A replica has stopped the old backend and is about to convert its data directory. */
  STOPPED,
  /** A replica is starting the new backend. */
  STARTING
}
