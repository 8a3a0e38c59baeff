// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replica;

import io.quorate.api.statemachine.StateMachineNames;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records which state machine a log belongs to, so that a renamed or wrong class is refused before
 * the first snapshot too.
 */
public final class StateMachineNameFile {
  private static final Logger LOG = ReplicaLogger.of(StateMachineNameFile.class);

  private StateMachineNameFile() {}

  /** Throws {@link StartException} if the log belongs to a state machine with another name. */
  public static void verify(StorageEngine.Opened files, Path directory, String name) {
    SmallFile file = files.stateMachineName();
    String mismatch = file == null ? null : mismatch(file.read(), name);
    // A snapshot has its own name, which takes precedence, because it may come from a peer or a
    // backup.
    if (mismatch != null && files.snapshots().found().isEmpty()) {
      throw new StartException(
          directory
              + " "
              + mismatch
              + ". If the recorded name is wrong, correct it with 'quorate admin accept"
              + " --machine-name'");
    }
  }

  /** Records the name after a successful start. */
  public static void record(StorageEngine.Opened files, String name) {
    SmallFile file = files.stateMachineName();
    try {
      if (file != null && !decode(file.read()).equals(name)) {
        file.replace(encode(name));
      }
    } catch (StorageFault e) {
      // The replica must be able to start on a full disk.
      LOG.warn("failed to record the state machine name: {}", e.getMessage());
    }
  }

  /** Returns the end of an error message if the file has another name, or else null. */
  public static @Nullable String mismatch(byte @Nullable [] content, String name) {
    String stored = decode(content);
    return stored.isEmpty() || StateMachineNames.matches(stored, name)
        ? null
        : "belongs to the state machine "
            + stored
            + ", not to "
            + name
            + ". "
            + StateMachineNames.mismatchAdvice(stored);
  }

  public static byte[] encode(String name) {
    return (name + "\n").getBytes(StandardCharsets.UTF_8);
  }

  public static String decode(byte @Nullable [] content) {
    return content == null
        ? ""
        : new String(content, StandardCharsets.UTF_8).replaceFirst("\r?\n\\z", "");
  }
}
