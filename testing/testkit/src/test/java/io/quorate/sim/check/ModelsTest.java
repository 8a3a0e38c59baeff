// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ModelsTest {

  @Test
  void keyValueSemantics() {
    var h =
        new HistoryBuilder()
            .completed(1, "create", "k", "true", "a")
            .completed(1, "create", "k", "false", "b")
            .completed(1, "delete", "k", "true")
            .completed(1, "delete", "k", "false")
            .completed(1, "delete", "k", null)
            .completed(1, "cas", "k", "false", "", "z")
            .completed(1, "incr", "k", "2", "2")
            .completed(1, "incr", "k", "-1", "-3")
            .completed(1, "put", "k", null, "text")
            .completed(1, "incr", "k", "error", "1")
            .completed(1, "get", "k", "text");
    h.assertPassed(Models.keyValue());
    new HistoryBuilder().completed(1, "delete", "k", "true").assertViolated(Models.keyValue());
    new HistoryBuilder().completed(1, "incr", "k", "2", "1").assertViolated(Models.keyValue());
  }

  @Test
  void detectsDuplicateIncrement() {
    var h =
        new HistoryBuilder()
            .completed(1, "incr", "k", "1", "1")
            .call(2, "incr", "k", "1")
            .info(2)
            .completed(1, "incr", "k", "4", "1");
    h.assertViolated(Models.keyValue());
  }

  @Test
  void counterSemantics() {
    new HistoryBuilder()
        .completed(1, "add", "c", "3", "3")
        .completed(1, "add", "c", null, "4")
        .completed(1, "read", "c", "7")
        .assertPassed(Models.counter());
    new HistoryBuilder()
        .completed(1, "add", "c", null, "3")
        .completed(1, "read", "c", "0")
        .assertViolated(Models.counter());
  }

  @Test
  void listsKeepTheOrderOfAppends() {
    var begin =
        new HistoryBuilder()
            .call(1, "append", "l", "a")
            .call(2, "append", "l", "b")
            .ok(1, null)
            .ok(2, "1")
            .completed(3, "read", "l", "b a");
    begin.assertPassed(Models.listAppend());
    begin.completed(3, "read", "l", "a b").assertViolated(Models.listAppend());
  }

  @Test
  void unknownFunctionsAreRefused() {
    var h = new HistoryBuilder().completed(1, "explode", "k", null);
    assertThatThrownBy(() -> Linearizability.check(h.build(), Models.keyValue()))
        .hasMessageContaining("explode");
  }
}
