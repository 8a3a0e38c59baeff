// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.ReadConsistency;
import io.quorate.api.typed.TypedLog;
import io.quorate.coordination.Candidate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A job that every instance schedules, but only the elected one runs. */
@Component
final class ReportJob {
  private static final Logger LOG = LoggerFactory.getLogger(ReportJob.class);

  private final Candidate scheduler;
  private final TypedLog<String, Long, String> sequences;
  private final Counter runs;

  ReportJob(Candidate scheduler, TypedLog<String, Long, String> sequences, MeterRegistry meters) {
    this.scheduler = scheduler;
    this.sequences = sequences;
    runs = meters.counter("report.runs");
  }

  @Scheduled(fixedDelayString = "${report.interval:10s}")
  void run() {
    scheduler.token().ifPresent(this::report);
  }

  /**
   * A job that writes to another system should pass the token along, in case this process pauses.
   */
  private void report(long token) {
    long invoices = sequences.read("invoice", ReadConsistency.LINEARIZABLE).join();
    LOG.info("report: {} invoices so far (token {})", invoices, token);
    runs.increment();
  }
}
