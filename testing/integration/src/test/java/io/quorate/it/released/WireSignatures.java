// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.quorate.grpc.proto.LockClaim;
import io.quorate.grpc.proto.PeerHello;
import io.quorate.grpc.proto.PutRequest;
import io.quorate.grpc.proto.StatusRequest;
import io.quorate.grpc.proto.SubmitRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes protobuf files with one line for each method, field and enum value. A compatible change
 * only adds lines. Names are included, because generated clients and JSON requests use them.
 */
final class WireSignatures {
  /** The files of the package {@code quorate.v1}. */
  static final List<FileDescriptor> FILES =
      List.of(
          PeerHello.getDescriptor().getFile(),
          PutRequest.getDescriptor().getFile(),
          StatusRequest.getDescriptor().getFile(),
          SubmitRequest.getDescriptor().getFile(),
          LockClaim.getDescriptor().getFile());

  private final List<String> lines = new ArrayList<>();

  private WireSignatures() {}

  /** Writes the description to the file {@code args[0]}. {@code keep.sh} runs this on a release. */
  public static void main(String[] args) throws IOException {
    Files.write(Path.of(args[0]), describe(FILES));
  }

  static List<String> describe(List<FileDescriptor> files) {
    var signatures = new WireSignatures();
    for (FileDescriptor file : files) {
      file.getServices().forEach(service -> service.getMethods().forEach(signatures::addMethod));
      file.getMessageTypes().forEach(signatures::addMessage);
      file.getEnumTypes().forEach(signatures::addEnum);
    }
    return signatures.lines;
  }

  private void addMethod(MethodDescriptor method) {
    lines.add(
        "%s(%s%s) returns %s%s"
            .formatted(
                method.getFullName(),
                method.isClientStreaming() ? "stream " : "",
                method.getInputType().getFullName(),
                method.isServerStreaming() ? "stream " : "",
                method.getOutputType().getFullName()));
  }

  private void addMessage(Descriptor message) {
    message.getFields().forEach(this::addField);
    message.getNestedTypes().forEach(this::addMessage);
    message.getEnumTypes().forEach(this::addEnum);
  }

  private void addField(FieldDescriptor field) {
    String type =
        switch (field.getType()) {
          case MESSAGE -> field.getMessageType().getFullName();
          case ENUM -> field.getEnumType().getFullName();
          default -> field.getType().name();
        };
    OneofDescriptor oneof = field.getContainingOneof();
    lines.add(
        "%s = %s: %s%s%s, JSON %s"
            .formatted(
                field.getFullName(),
                field.getNumber(),
                field.isRepeated() ? "repeated " : "",
                type,
                oneof == null ? "" : " in oneof " + oneof.getName(),
                field.getJsonName()));
  }

  private void addEnum(EnumDescriptor type) {
    type.getValues()
        .forEach(value ->
            lines.add(type.getFullName() + "." + value.getName() + " = " + value.getNumber()));
  }
}
