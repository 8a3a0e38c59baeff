// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryObjectStoreTest {
  @TempDir Path parent;
  private Path directory;
  @AutoClose private DirectoryObjectStore store;

  @BeforeEach
  void open() throws IOException {
    directory = parent.resolve("store");
    store = DirectoryObjectStore.open(directory);
  }

  @Test
  void keysRoundTripThroughFileNames() {
    Random random = new Random(11);
    List<String> keys = new ArrayList<>(List.of("a", "A", "a/b", "a//b", "/a", "a/", "..", "ä/ß"));
    for (int i = 0; i < 500; i++) {
      StringBuilder key = new StringBuilder();
      for (int c = random.nextInt(12); c >= 0; c--) {
        key.append("abAB/.%-_ ü".charAt(random.nextInt(11)));
      }
      keys.add(key.toString());
    }
    for (String key : keys) {
      List<String> names = KeyPathMapper.toPathSegments(key);
      assertThat(names).allMatch(name -> name.matches("([a-z0-9_-]|%[0-9a-f]{2}|%)+(\\.object)?"));
      assertThat(KeyPathMapper.toKey(names)).isEqualTo(key);
    }
  }

  @Test
  void keyCannotEscapeTheDirectory() throws IOException {
    assertThat(call(store, new ObjectRequest.Put("../../../outside", new byte[1])))
        .isInstanceOf(ObjectResult.Stored.class);
    assertThat(names(parent)).containsExactly("store");
  }

  @Test
  void rejectsKeyTooLongForFileName() throws IOException {
    ObjectResult result = call(store, new ObjectRequest.Put("x".repeat(300), new byte[1]));
    assertThat(result)
        .isInstanceOfSatisfying(
            ObjectResult.Refused.class,
            refused -> assertThat(refused.what()).contains("use a shorter prefix"));
  }

  @Test // Applications and other backends can obtain this store from ObjectStorage.
  void listsPrefixWithoutFinalSlash() throws IOException {
    for (String key : List.of("log/1/1", "log/10", "log/2")) {
      call(store, new ObjectRequest.Put(key, new byte[1]));
    }
    assertThat(call(store, new ObjectRequest.List("log/1", null)))
        .isInstanceOfSatisfying(
            ObjectResult.Listed.class,
            listed ->
                assertThat(listed.items())
                    .extracting(ObjectResult.Item::key)
                    .containsExactlyInAnyOrder("log/1/1", "log/10"));
  }

  @Test
  void deletingLastObjectRemovesItsDirectory() throws IOException {
    call(store, new ObjectRequest.Put("snap/1/manifest", new byte[1]));
    call(store, new ObjectRequest.Put("snap/1/part", new byte[1]));
    call(store, new ObjectRequest.Put("snap/2/part", new byte[1]));
    call(store, new ObjectRequest.Delete("snap/1/manifest"));
    call(store, new ObjectRequest.Delete("snap/1/part"));
    assertThat(names(directory.resolve("objects/snap"))).containsExactly("2");
    call(store, new ObjectRequest.Delete("snap/2/part"));
    assertThat(names(directory.resolve("objects"))).isEmpty();
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  /**
   * A store is closed twice, once by the replica and once by its node. The second close must not
   * release the locks of other stores in the process.
   */
  @Test
  void doubleCloseKeepsSharedLocksOpen() throws IOException {
    DirectoryObjectStore other = DirectoryObjectStore.open(directory);
    other.close();
    other.close();
    assertThat(call(store, new ObjectRequest.Put("key", new byte[1])))
        .isInstanceOf(ObjectResult.Stored.class);
  }

  @Test
  void reportsUnusableDirectory() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "not a directory");
    assertThatThrownBy(() -> DirectoryObjectStore.open(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("choose a writable directory");
  }
}
