// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.Codec;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Pins the texts that can enter replicated state. A state machine can catch an exception and store
 * it, and the session table stores the type and message of an uncaught one. Rewording such a text
 * makes two releases compute different states from the same log.
 *
 * <p>The test reads the sources, so that it also detects new texts, and covers the limits that take
 * a million commands to reach.
 */
class ReplicatedTextsTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  /** The code that runs inside {@code apply} and {@code upgrade}, or that records their failure. */
  private static final List<String> SOURCES =
      List.of(
          "api/src/main/java/io/quorate/api/{GroupId,NodeId}",
          // Layout* and Unknown* only refuse code and new commands.
          "api/src/main/java/io/quorate/api/cbor/[!LU]*",
          "api/src/main/java/io/quorate/api/effect/Effect",
          "api/src/main/java/io/quorate/api/statemachine/*",
          "core/src/main/java/io/quorate/core/apply/{DefaultApplyContext,SeededRandom}",
          "core/src/main/java/io/quorate/core/apply/StateMachineInvoker",
          "core/src/main/java/io/quorate/core/events/EventRingBuffer",
          "core/src/main/java/io/quorate/core/outbox/{Outbox,Timer*,WaitingEffect*}",
          "core/src/main/java/io/quorate/core/session/FailureText",
          "integrations/kv/src/main/java/io/quorate/samples/kv/{KvCommand,KvResult,KvStateMachine,Wire*}",
          "storage/rocksdb/src/main/java/io/quorate/rocksdb/RocksState*");

  /** Methods and constructors whose texts are only logged, or explain why a replica stops. */
  private static final Set<String> LOCAL =
      Set.of(
          "LOG.debug",
          "LOG.warn",
          "DataDirectory.toStorageFault",
          "FatalApplyException",
          "unsupportedVersionMessage");

  private record Payment(String account) {}

  @Test
  void textsAreUnchanged() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String glob : SOURCES) {
      int slash = glob.lastIndexOf('/');
      Path directory = ROOT.resolve(glob.substring(0, slash));
      try (DirectoryStream<Path> found =
          Files.newDirectoryStream(directory, glob.substring(slash + 1) + ".java")) {
        found.forEach(files::add);
      }
    }
    Path pinned = ROOT.resolve("testing/integration/released/replicated-texts.txt");

    assertThat(SourceTexts.in(files, LOCAL))
        .as("Released texts must not change. Add new ones to %s", pinned)
        .hasSameElementsAs(Files.readAllLines(pinned));
  }

  /** The session table stores the name of this internal exception class too. */
  @Test
  void codecExceptionKeepsItsClassName() {
    assertThatThrownBy(() -> Codec.of(Payment.class).encode(new Payment("\ud800")))
        .hasToString(
            "io.quorate.api.cbor.RecordComponentException: Payment.account: the text contains an"
                + " unpaired surrogate");
  }
}
