// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DocumentedCommandParsingTest {
  @Test
  void findsCommandsInCodeBlocksAndSentences() {
    String page =
        """
        Run `./quorate compare` or `mvn verify`, but not `./quorate` alone.
        ## Start
        ```
        $ ./quorate status --config F
        ./quorate sim --seed 42      one seed
        ./quorate bench -l # lists them
        ## not a heading
          samples/queue/run.sh --chaos
        ```
        """;

    assertThat(DocumentedCommand.parse("page.md", page))
        .extracting(DocumentedCommand::toString)
        .containsExactly(
            "page.md: ./quorate compare",
            "page.md: mvn verify",
            "page.md, Start: ./quorate status --config F",
            "page.md, Start: ./quorate sim --seed 42",
            "page.md, Start: ./quorate bench -l",
            "page.md, Start: samples/queue/run.sh --chaos");
  }

  @Test
  void findsCommandsInTheCommentsOfAConfiguration() {
    assertThat(DocumentedCommand.parse("a.conf", "#   ./quorate serve --node n1     (and n2)"))
        .containsExactly(new DocumentedCommand("a.conf", "./quorate serve --node n1"));
  }
}
