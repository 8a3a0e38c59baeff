// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import io.quorate.sim.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Defines the source replacements that disable each {@link Rule}. Mutation tests use them to
 * disable a rule permanently. The build uses them to generate the classes for {@code ./quorate sim
 * --without} and the lab, which can disable a rule at run time.
 */
public final class RuleMutants {
  private RuleMutants() {}

  /** Returns a mutant that disables the rule. */
  public static SourceMutant without(Rule rule) {
    return add(
        SourceMutant.named(rule.word() + " disabled (rule: " + rule.heading() + ")"), rule, "true");
  }

  /**
   * Compiles the instrumented classes in which rules can be disabled at run time.
   *
   * @param args the output directory
   */
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    for (Map.Entry<String, byte[]> each : compileInstrumentedClasses().entrySet()) {
      Path file = directory.resolve(each.getKey().replace('.', '/') + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, each.getValue());
    }
  }

  private static Map<String, byte[]> compileInstrumentedClasses() {
    SourceMutant all = SourceMutant.named("rules that can be disabled");
    for (Rule rule : Rule.values()) {
      all = add(all, rule, Rule.class.getName() + '.' + rule.name() + ".isOff()");
    }
    return InMemoryCompiler.compile(all.name(), all.sources());
  }

  /**
   * Adds the replacements for a rule to a mutant.
   *
   * @param off a Java expression that is true if the rule is disabled
   */
  private static SourceMutant add(SourceMutant to, Rule rule, String off) {
    return switch (rule) {
      case OWN_TERM ->
          to.replace(
              "raft.protocol.LeaderState",
              "reached <= log.commit() || log.termAt(reached) != log.term()",
              "reached <= log.commit() || (!" + off + " && log.termAt(reached) != log.term())");
      case LAST_TERM ->
          to.replace(
              "RaftLog",
              "    return otherLastTerm > lastTerm()",
              "    if ("
                  + off
                  + ") { return otherLastSlot >= last(); }\n"
                  + "    return otherLastTerm > lastTerm()");
      case LAST_NORMAL_VIEW ->
          to.replace(
                  "LogSelector",
                  "if (change.lastNormalView() == latest) {",
                  "if (change.lastNormalView() == latest || " + off + ") {")
              .replace(
                  "LogSelector",
                  "end < longest.base() || longest.viewAt(end) == change.log().lastView(),",
                  off
                      + " || end < longest.base()"
                      + " || longest.viewAt(end) == change.log().lastView(),");
      case HIGHEST_BALLOT ->
          to.replace(
              "Proposer",
              "one.in() >= other.in() ? one : other",
              off + " || one.in() >= other.in() ? one : other");
      case SYNC ->
          to.replace(
              "EntryLog",
              "    out.persist(write, released);",
              "    boolean early = "
                  + off
                  + " && hardState == null && hardStateDurable();\n"
                  + "    out.persist(write, early ? List.<Outgoing>of() : released);\n"
                  + "    if (early) { released.forEach(out::send); }");
      case READ_BACK ->
          to.replace(
              "AppendPipeline",
              "      case ObjectResult.Conflict conflict ->\n",
              "      case ObjectResult.PreconditionFailed failed when "
                  + off
                  + " -> {\n"
                  + "        fencedAt = Math.min(fencedAt, slot.slot);\n"
                  + "        leader.onFenceMarker(now, out);\n"
                  + "      }\n"
                  + "      case ObjectResult.Conflict conflict ->\n");
      case NO_GAPS ->
          to.replace(
              "AppendPipeline",
              "oldest != null && oldest.durable && oldest.slot < fencedAt) {",
              "oldest != null && ("
                  + off
                  + " ? oldest.slot <= slot.slot : oldest.durable && oldest.slot < fencedAt)) {");
      case SEAL ->
          to.replace(
                  "EpochFencer",
                  "new ObjectRequest.Create(target.key, target.marker),",
                  off
                      + " ? new ObjectRequest.Get(target.key, null)"
                      + " : new ObjectRequest.Create(target.key, target.marker),")
              .replace(
                  "EpochFencer",
                  "            scheduleResend(target, requests.backoffNanos(target.attempts),"
                      + " then);",
                  "if (%s) { target.fenced = true; processCompletedAttempts(then, effects); } else {"
                          .formatted(off)
                      + " scheduleResend(target, requests.backoffNanos(target.attempts), then); }");
    };
  }
}
