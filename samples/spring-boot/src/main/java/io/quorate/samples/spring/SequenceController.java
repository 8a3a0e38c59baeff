// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.api.ReadConsistency;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.typed.TypedLog;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API. Any instance accepts requests, because Quorate forwards them to the leader. */
@RestController
final class SequenceController {
  private final TypedLog<String, Long, String> log;

  SequenceController(TypedLog<String, Long, String> log) {
    this.log = log;
  }

  /** Increments a sequence exactly once, even if the leader fails during the call. */
  @PostMapping("/sequences/{name}")
  long next(@PathVariable String name) {
    return log.submit(name).join().result();
  }

  @GetMapping("/sequences/{name}")
  long current(@PathVariable String name) {
    return log.read(name, ReadConsistency.LINEARIZABLE).join();
  }

  /** Includes the outcome in the response, so that the caller can decide whether to retry. */
  @ExceptionHandler
  ProblemDetail handleFailure(ConsensusException failure) {
    ProblemDetail problem =
        ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, failure.getMessage());
    problem.setProperty("outcome", failure.outcome());
    return problem;
  }
}
