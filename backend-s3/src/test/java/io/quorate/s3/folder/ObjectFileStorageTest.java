// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.files.FileDescriptors;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ObjectFileStorageTest {
  @Test
  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  void visibleObjectIsSyncedOnceADescriptorIsFree(@TempDir Path directory) {
    String output =
        TestProcess.java(Main.class, directory.toString())
            .jvmOptions("-XX:-UseContainerSupport") // It opens files at any time.
            .wrapper("sh", "-c", "ulimit -n 300 && exec \"$@\"", "sh")
            .run();
    assertThat(output.lines()).endsWith("synced");
  }

  static final class Main {
    public static void main(String[] arguments) throws Exception {
      var storage = new ObjectFileStorage(Path.of(arguments[0]));
      Path draft = Files.createFile(Path.of(arguments[0], "draft"));
      FileDescriptors.requireSpare(); // Loading a class needs a descriptor.
      FutureTask<String> publish =
          new FutureTask<>(() -> {
            storage.publish(draft, List.of("key"));
            return "synced";
          });
      Thread thread = new Thread(publish);
      List<FileChannel> held = new ArrayList<>();
      try {
        while (true) {
          held.add(FileChannel.open(Path.of("/dev/null")));
        }
      } catch (IOException exhausted) {
        thread.start();
      }
      while (thread.getState() == Thread.State.RUNNABLE) {
        thread.join(1);
      }
      for (FileChannel each : held) {
        each.close();
      }
      System.out.println(publish.get());
    }
  }
}
