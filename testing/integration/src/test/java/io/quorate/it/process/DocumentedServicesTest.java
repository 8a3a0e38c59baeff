// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Message;
import io.quorate.grpc.proto.LockClaim;
import io.quorate.grpc.proto.PutRequest;
import io.quorate.grpc.proto.SubmitRequest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@code log.proto}, {@code kv.proto} and {@code locks.proto} only add to those of the
 * latest release. Names count too, because generated clients and JSON requests use them.
 */
@Tag("full")
@Tag("essential")
class DocumentedServicesTest {
  /** A method, field or enum value, with the name of the service or type that declares it. */
  private record Declaration(String parent, Message definition) {}

  /** Each class stands for the file that declares it. */
  @ParameterizedTest
  @ValueSource(classes = {SubmitRequest.class, PutRequest.class, LockClaim.class})
  void keepsEveryReleasedDeclaration(Class<?> message)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader release = loadRelease()) {
      List<Declaration> released = declarations(release.loadClass(message.getName()));

      assertThat(released).isNotEmpty().isSubsetOf(declarations(message));
    }
  }

  private static URLClassLoader loadRelease() throws IOException {
    List<URL> urls = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(ReleasedJars.directory(), "*.jar")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /** Uses reflection, because the release has its own copy of the protobuf classes. */
  private static List<Declaration> declarations(Class<?> message)
      throws IOException, ReflectiveOperationException {
    Object value = message.getMethod("getDescriptor").invoke(null);
    for (String getter : List.of("getFile", "toProto", "toByteArray")) {
      value = value.getClass().getMethod(getter).invoke(value);
    }
    FileDescriptorProto file = FileDescriptorProto.parseFrom((byte[]) value);

    List<Declaration> found = new ArrayList<>();
    String scope = file.getPackage() + ".";
    file.getServiceList()
        .forEach(service -> add(scope + service.getName(), service.getMethodList(), found));
    addTypes(scope, file.getMessageTypeList(), file.getEnumTypeList(), found);
    return found;
  }

  private static void addTypes(
      String scope,
      List<DescriptorProto> messages,
      List<EnumDescriptorProto> enums,
      List<Declaration> found) {
    enums.forEach(type -> add(scope + type.getName(), type.getValueList(), found));
    for (DescriptorProto type : messages) {
      String name = scope + type.getName();
      add(name, type.getFieldList(), found);
      addTypes(name + ".", type.getNestedTypeList(), type.getEnumTypeList(), found);
    }
  }

  private static void add(String parent, List<? extends Message> members, List<Declaration> found) {
    members.forEach(member -> found.add(new Declaration(parent, member)));
  }
}
