// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.TextFormat;
import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that clients generated from a release's {@code quorate.v1} files still work. */
class ReleasedWireTest {
  private static final String EXAMPLE =
      """
      name: "example.proto"
      message_type {
        name: "Item"
        field { name: "delta" number: 1 label: LABEL_OPTIONAL type: TYPE_SINT64 }
        field { name: "text" number: 2 type: TYPE_STRING oneof_index: 0 }
        oneof_decl { name: "value" }
        enum_type { name: "Role" value { name: "LEADER" number: 3 } }
      }
      service {
        name: "Items"
        method { name: "Watch" input_type: "Item" output_type: "Item" server_streaming: true }
      }
      """;

  @Test
  void everyReleasedMethodAndFieldIsKept() throws IOException {
    for (Path released : ReleaseArtifacts.files("wire.txt")) {
      assertThat(WireSignatures.describe(WireSignatures.FILES))
          .as("compared with " + released)
          .containsAll(Files.readAllLines(released));
    }
  }

  @Test
  void everyFileIsDescribed() throws IOException {
    try (Stream<Path> files =
        Files.list(SourceTree.root().resolve("transport-grpc/src/main/protobuf/quorate/v1"))) {
      assertThat(WireSignatures.FILES)
          .map(FileDescriptor::getName)
          .hasSameElementsAs(files.map(file -> "quorate/v1/" + file.getFileName()).toList());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "delta, amount",
    "number: 1, number: 9",
    "SINT64, INT64",
    "OPTIONAL, REPEATED",
    "SINT64, SINT64 oneof_index: 0",
    "number: 3, number: 9",
    "Items, Store",
    "true, false"
  })
  void reportsAnIncompatibleChange(String before, String after)
      throws IOException, DescriptorValidationException {
    List<String> changed = describe(EXAMPLE.replace(before, after));

    assertThat(describe(EXAMPLE)).filteredOn(line -> !changed.contains(line)).hasSize(1);
  }

  private static List<String> describe(String text)
      throws IOException, DescriptorValidationException {
    FileDescriptorProto file = TextFormat.parse(text, FileDescriptorProto.class);
    return WireSignatures.describe(List.of(FileDescriptor.buildFrom(file, new FileDescriptor[0])));
  }
}
