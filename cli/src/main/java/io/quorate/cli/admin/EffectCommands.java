// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.PendingEffect;
import io.quorate.api.error.CommandRejected;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.ClientCommand;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Table;
import io.quorate.core.outbox.Origin;
import io.quorate.node.GroupAdmin;
import io.quorate.node.QuorateClient;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate admin effects}: inspects and manages a group's pending side effects. */
@Command(
    name = "effects",
    description = "Lists, retries or drops pending effects and dead letters.",
    subcommands = {
      EffectCommands.ListEffects.class,
      EffectCommands.ShowEffect.class,
      EffectCommands.RetryEffects.class,
      EffectCommands.DropEffects.class
    })
final class EffectCommands extends CommandGroup {

  @Command(name = "list", description = "Lists pending effects, oldest first.")
  static final class ListEffects extends ClientCommand {

    @Option(names = "--dead", description = "List only dead letters.")
    private boolean dead;

    @Option(
        names = "--type",
        paramLabel = "<type>",
        description = "List only effects of this type.")
    private @Nullable String type;

    @Option(names = "--json", description = "Print one JSON object per effect.")
    private boolean json;

    @Override
    protected int run(QuorateClient client) {
      PrintWriter out = out();
      Table table = new Table("EFFECT", "TYPE", "KEY", "AGE", "FAILURES", "NEXT", "LAST FAILURE");
      List<PendingEffect> all = listEffects(client, dead, type);
      if (json) {
        all.forEach(listed -> out.println(toJson(listed, false)));
      } else if (all.isEmpty()) {
        out.println(dead ? "there are no dead letters" : "there are no pending effects");
      } else {
        all.forEach(listed -> table.add(toRow(listed)));
        table.print(out);
      }
      return 0;
    }

    private static String[] toRow(PendingEffect listed) {
      return new String[] {
        listed.id(),
        listed.effect().type(),
        listed.effect().key().isEmpty() ? "-" : listed.effect().key(),
        FormatUtils.formatDuration(listed.age()),
        Integer.toString(listed.failures()),
        describeNextAttempt(listed),
        listed.lastFailure().isEmpty() ? "-" : listed.lastFailure()
      };
    }
  }

  @Command(name = "show", description = "Shows one effect with its payload.")
  static final class ShowEffect extends ClientCommand {

    @Parameters(
        paramLabel = "<effect>",
        description = "The effect id, as shown by 'admin effects list'.")
    private String effect;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    protected int run(QuorateClient client) {
      String id = validateId(effect);
      Optional<PendingEffect> found = client.admin().effect(id).join();
      print(
          found.orElseThrow(() ->
              CommandException.failed(
                  "effect " + id + " was not found; it may have completed or been dropped")));
      return 0;
    }

    private void print(PendingEffect listed) {
      PrintWriter out = out();
      if (json) {
        out.println(toJson(listed, true));
      } else {
        toJson(listed, true)
            .properties()
            .forEach(field ->
                out.println(
                    field.getKey().replace('_', ' ')
                        + ": "
                        + FormatUtils.escapeControlCharacters(field.getValue().asText())));
      }
    }
  }

  @Command(
      name = "retry",
      description = {
        "Retries effects immediately and resets their attempt count.",
        "Before you retry an old effect, check whether the receiver has already executed it,"
            + " because its idempotency key may have expired."
      })
  static final class RetryEffects extends EffectUpdateCommand {
    @Option(
        names = "--force",
        description =
            "Retry a dead letter even if later effects of its key may have been executed.")
    private boolean force;

    /** The refused effect of each type and key. */
    private final Map<List<String>, String> refused = new HashMap<>();

    @Override
    boolean update(GroupAdmin admin, String id) {
      // Leave the rest of a refused key alone, so that --force can still retry all of it in order.
      String earlier = refused.isEmpty() ? null : keyOf(admin, id).map(refused::get).orElse(null);
      if (earlier != null) {
        out().println(id + " was not retried, because it has the same key as " + earlier);
        return false;
      }
      try {
        return report(
            id, (force ? admin.forced() : admin).retryEffect(id).join(), "will be retried");
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof CommandRejected)) {
          throw e;
        }
        keyOf(admin, id).ifPresent(key -> refused.put(key, id));
        out()
            .println(
                id
                    + " was not retried, because later effects of its key may have been"
                    + " executed. Drop it, or pass --force to execute it anyway");
        return false;
      }
    }

    private static Optional<List<String>> keyOf(GroupAdmin admin, String id) {
      return admin
          .effect(id)
          .join()
          .map(found -> List.of(found.effect().type(), found.effect().key()));
    }

    @Override
    void printWarning() {
      err()
          .println(
              "warning: an effect may be executed twice if its idempotency key has expired"
                  + " at the receiver");
    }
  }

  @Command(
      name = "drop",
      description = "Drops effects permanently. Attempts in progress may still complete.")
  static final class DropEffects extends EffectUpdateCommand {
    @Override
    boolean update(GroupAdmin admin, String id) {
      return report(id, admin.dropEffect(id).join(), "was dropped");
    }
  }

  /** The base class of commands that update either the specified effects or all dead letters. */
  abstract static class EffectUpdateCommand extends ClientCommand {

    @Parameters(
        paramLabel = "<effect>",
        arity = "0..*",
        description = "The effect ids, as shown by 'admin effects list'.")
    private List<String> effects = new ArrayList<>();

    @Option(names = "--dead", description = "Select all dead letters.")
    private boolean dead;

    @Option(
        names = "--type",
        paramLabel = "<type>",
        description = "With --dead, select only dead letters of this effect type.")
    private @Nullable String type;

    /** Updates an effect and prints the outcome. Returns true if the effect was changed. */
    abstract boolean update(GroupAdmin admin, String id);

    boolean report(String id, boolean found, String done) {
      out()
          .println(
              id + " " + (found ? done : "was not found; it may have completed or been dropped"));
      return found;
    }

    /**
     * Prints a command-specific warning. This method is called once if at least one effect was
     * changed.
     */
    void printWarning() {}

    @Override
    protected int run(QuorateClient client) {

      if (dead == !effects.isEmpty() || (type != null && !dead)) {
        throw CommandException.usageError(
            "pass either effect ids (such as 4711.0) or --dead (optionally with --type)");
      }
      List<String> ids = new ArrayList<>();
      effects.forEach(text -> ids.add(validateId(text)));
      if (dead) {
        listEffects(client, true, type).forEach(listed -> ids.add(listed.id()));
      }
      // Oldest first, because a retried effect starts at once and would overtake earlier ones.
      ids.sort(Comparator.comparing(Origin::parse));
      int changed = 0;
      for (String id : ids) {
        changed += update(client.admin(), id) ? 1 : 0;
      }
      if (ids.isEmpty()) {
        out().println("there are no dead letters");
      }
      if (changed > 0) {
        printWarning();
      }
      return changed == ids.size() ? 0 : 1;
    }
  }

  private static String describeNextAttempt(PendingEffect effect) {
    if (effect.dead()) {
      return effect.overtaken() ? "dead letter, overtaken" : "dead letter";
    }
    return effect.delay().isZero() ? "now" : "in " + FormatUtils.formatDuration(effect.delay());
  }

  private static List<PendingEffect> listEffects(
      QuorateClient client, boolean dead, @Nullable String type) {
    List<PendingEffect> all =
        (dead ? client.admin().deadLetters() : client.admin().effects()).join();
    return all.stream().filter(each -> type == null || type.equals(each.effect().type())).toList();
  }

  /**
   * Validates an effect ID, so that a malformed ID fails the command before anything is changed.
   */
  private static String validateId(String text) {
    return ArgumentUtils.parse("", () -> Origin.parse(text)).toString();
  }

  private static ObjectNode toJson(PendingEffect listed, boolean withPayload) {
    Effect effect = listed.effect();
    ObjectNode object = Json.object();
    object.put("effect", listed.id());
    object.put("type", effect.type());
    object.put("key", effect.key());
    object.put("age_ms", listed.age().toMillis());
    object.put("failures", listed.failures());
    object.put("dead", listed.dead());
    object.put("overtaken", listed.overtaken());
    object.put("next", describeNextAttempt(listed));
    object.put("last_failure", listed.lastFailure());
    if (withPayload) {
      try {
        object.put(
            "payload",
            StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(effect.payload()))
                .toString());
      } catch (CharacterCodingException e) {
        object.put("payload_hex", HexFormat.of().formatHex(effect.payload()));
      }
    }
    return object;
  }
}
