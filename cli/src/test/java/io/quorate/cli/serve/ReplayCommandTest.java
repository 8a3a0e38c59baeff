// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.samples.orderdesk.OrderDesk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output and the exit status of {@code quorate replay}. */
@Tag("full")
final class ReplayCommandTest extends GroupFixture {

  @Test
  void exitStatusShowsWhetherTheCodeMatches() {
    create("raft", 1);
    put(group.start("n1"), "a", "b");
    group.stop("n1");
    String data = group.data("n1").toString();

    CommandResult same = CommandResult.of("replay", data, "--old-jars", directory);
    assertThat(same.out().strip()).isEqualTo("no difference found; commands replayed: 1");
    assertThat(same.code()).isZero();

    CommandResult other = CommandResult.of("replay", data, "--machine", OrderDesk.class.getName());
    assertThat(other.out()).contains("belongs to the state machine");
    assertThat(other.code()).isEqualTo(1);

    assertThat(CommandResult.of("replay", data, "--old-jars", "none.jar").err())
        .contains("--old-jars: cannot find none.jar");
    assertThat(CommandResult.of("replay", data, "--jars", data).err())
        .contains("--jars requires --machine");
  }
}
