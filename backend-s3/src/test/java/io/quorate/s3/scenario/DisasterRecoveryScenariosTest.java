// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.DisasterRecoveryScenarios;

/** Runs the disaster recovery scenarios on S3. */
public final class DisasterRecoveryScenariosTest implements DisasterRecoveryScenarios {
  @Override
  public SimBackend backend() {
    return S3SimBackends.randomized();
  }
}
