// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.StateMachineNames;
import io.quorate.cli.support.CommandFailure;
import io.quorate.samples.kv.KvStateMachine;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads a user's state machine class from the given jars. */
final class StateMachineLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateMachineLoader.class);

  /** The file in the data directory that records which state machine the log belongs to. */
  private static final String NOTE = "state-machine";

  private StateMachineLoader() {}

  /**
   * Fails if the log belongs to a different state machine. Replaying it would produce a wrong
   * state, and the next snapshot would then replace the log.
   */
  static void verifySame(Path dataDirectory, StateMachine machine) {
    Path note = dataDirectory.resolve(NOTE);
    if (!Files.exists(note)) {
      return; // a new directory, or one from an earlier release
    }
    try {
      String before = Files.readString(note).strip();
      if (!StateMachineNames.matches(before, machine.name())) {
        throw CommandFailure.wrongUse(
            dataDirectory
                + " belongs to the state machine "
                + before
                + ", not to "
                + machine.name()
                + (machine instanceof KvStateMachine
                    ? ". Pass the original class with --machine"
                    : ". Start the original state machine, or use another data-dir or group"));
      }
    } catch (IOException e) {
      throw CommandFailure.failed(note + " cannot be read: " + e.getMessage());
    }
  }

  /** Records the state machine's name. Called after a successful start. */
  static void note(Path dataDirectory, StateMachine machine) {
    Path note = dataDirectory.resolve(NOTE);
    try {
      if (!Files.exists(note)) {
        Files.writeString(note, machine.name() + System.lineSeparator());
      }
    } catch (IOException e) { // not fatal: the file only guards against operator mistakes
      LOG.warn("{} cannot be written: {}", note, e.getMessage());
    }
  }

  /**
   * Instantiates a state machine.
   *
   * @param name the fully qualified class name
   * @param places a class path of jars and directories; a directory also adds the jars in it
   */
  static StateMachine make(String name, String places) {
    List<URL> urls = new ArrayList<>();
    for (String place : places.split(File.pathSeparator, -1)) {
      if (!place.isBlank()) {
        add(Path.of(place.strip()), urls);
      }
    }
    // Never closed: the state machine loads classes for as long as the process lives.
    URLClassLoader loader =
        new URLClassLoader(
            "own", urls.toArray(URL[]::new), StateMachineLoader.class.getClassLoader());
    return make(name, places, loader);
  }

  private static void add(Path place, List<URL> urls) {
    if (!Files.exists(place)) {
      throw CommandFailure.wrongUse("--jars: cannot find " + place);
    }
    try {
      urls.add(place.toUri().toURL());
      if (Files.isDirectory(place)) {
        try (Stream<Path> inside = Files.list(place)) {
          for (Path jar :
              inside.filter(each -> each.toString().endsWith(".jar")).sorted().toList()) {
            urls.add(jar.toUri().toURL());
          }
        }
      }

    } catch (IOException e) {
      throw CommandFailure.wrongUse("--jars: " + place + " cannot be read: " + e.getMessage());
    }
  }

  private static StateMachine make(String name, String places, ClassLoader loader) {
    try {
      Class<?> kind = Class.forName(name, true, loader);
      if (!StateMachine.class.isAssignableFrom(kind)) {
        throw wrong(name, "does not implement " + StateMachine.class.getName());
      }
      return (StateMachine) kind.getConstructor().newInstance();
    } catch (ClassNotFoundException e) {
      throw CommandFailure.wrongUse(
          "--machine: cannot find class "
              + name
              + (places.isBlank() ? ". Pass its jar with --jars" : " in " + places)
              + ". Use the fully qualified name, such as example.Accounts");
    } catch (NoSuchMethodException | InstantiationException | IllegalAccessException e) {
      throw wrong(name, "must be public and have a public no-argument constructor");
    } catch (InvocationTargetException e) {
      throw wrong(name, "cannot be instantiated: " + e.getCause());
    } catch (LinkageError e) {
      throw wrong(name, "cannot be loaded; a dependency may be missing from --jars: " + e);
    }
  }

  private static CommandFailure wrong(String name, String why) {
    return CommandFailure.wrongUse("--machine: " + name + " " + why);
  }
}
