// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The blocks of some scenario files, by name.
 *
 * @param scenarios each starts with the unindented timeouts that precede it in its file
 * @param sharedSteps the {@code steps} blocks, which all files of a suite can call
 */
record ScenarioFiles(Map<String, Step> scenarios, Map<String, Step> sharedSteps) {

  static ScenarioFiles read(List<String> names) {
    var files = new ScenarioFiles(new LinkedHashMap<>(), new LinkedHashMap<>());
    for (String name : names) {
      String path = "/scenarios/" + name + ".txt";
      try (InputStream in = requireNonNull(ScenarioFiles.class.getResourceAsStream(path), path)) {
        files.add(name + ".txt", new String(in.readAllBytes(), UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return files;
  }

  private void add(String file, String text) {
    List<Step> preamble = new ArrayList<>();
    for (Step block : parse(file, text.lines().toList())) {
      switch (block.words().getFirst()) {
        case "scenario" -> {
          block.body().addAll(0, preamble);
          define(scenarios, block);
        }
        case "steps" -> define(sharedSteps, block);
        case "timeout" -> preamble.add(block);
        default ->
            throw new IllegalArgumentException(
                block.location() + ": expected scenario, steps or timeout");
      }
    }
  }

  private static void define(Map<String, Step> blocks, Step block) {
    if (blocks.put(block.words().get(1), block) != null) {
      throw new IllegalArgumentException(block.location() + ": the name is already defined");
    }
  }

  private static List<Step> parse(String file, List<String> lines) {
    List<Step> blocks = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String text = lines.get(i).strip();
      if (!text.isEmpty() && !text.startsWith("#")) {
        List<Step> siblings = blocks;
        for (int depth = lines.get(i).indexOf(text) / 2; depth > 0; depth--) {
          siblings = siblings.getLast().body();
        }
        siblings.add(new Step(file + ":" + (i + 1), text, new ArrayList<>()));
      }
    }
    return blocks;
  }
}
