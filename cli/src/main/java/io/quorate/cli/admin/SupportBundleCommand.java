// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.bench.FileErrors;
import io.quorate.cli.status.StatusCommand;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandLines;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.GroupConnectionOptions;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateStorage;
import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate admin bundle}: collects diagnostics in a zip file. */
@Command(
    name = "bundle",
    description = "Collects diagnostics about a group into a zip file.",
    footer = {
      "",
      "The file contains versions, the effective configuration with secrets removed,"
          + " replica status, membership, the output of 'admin check', and the output of"
          + " 'admin inspect' for local data directories. It does not contain commands,"
          + " user data or the replicas' log output."
    })
final class SupportBundleCommand extends Subcommand {
  private static final Pattern SECRET_KEY =
      Pattern.compile("(?im)^(\\s*\\S*(?:secret|password|token|credential)\\S*\\s*=\\s*).*$");
  private static final Pattern SECRET_IN_URL = Pattern.compile("://[^/@\\s\"]+@");

  @Mixin private GroupConnectionOptions group;

  @Option(
      names = "--out",
      paramLabel = "<file>",
      description = "The output file; default: quorate-<time>.zip in the current directory.")
  private @Nullable Path out;

  @Override
  public Integer call() throws IOException {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    Path file = out == null ? Path.of("quorate-" + time.replaceAll("[-:]", "") + ".zip") : out;
    try (OutputStream fileStream = Files.newOutputStream(OwnerOnly.createFile(file));
        ZipOutputStream zip = new ZipOutputStream(fileStream, StandardCharsets.UTF_8)) {
      addEntry(zip, "versions.txt", describeVersions(time));
      Optional<QuorateConfig> settings = group.settings();
      if (settings.isPresent()) {
        addEntry(zip, "settings.conf", redactSecrets(settings.get().effective()));
      }
      addCommandOutput(zip, "status.txt", new StatusCommand());
      addCommandOutput(zip, "status.json", new StatusCommand(), "--json");
      addCommandOutput(zip, "check.txt", new CheckCommand());
      addCommandOutput(zip, "members.txt", new MemberCommands.ListMembers());
      if (settings.isPresent()) {
        inspect(zip, settings.get());
      }
    } catch (FileAlreadyExistsException e) {
      throw CommandException.usageError(file + " already exists. Choose another file with --out");
    } catch (NoSuchFileException e) {
      throw CommandException.usageError(
          "--out: the parent directory of " + file + " does not exist");
    } catch (IOException e) {
      throw CommandException.failed("cannot write " + file + ": " + FileErrors.reason(e));
    }
    out().println(file + " was created. Review its contents before you share it");
    return 0;
  }

  private static void addEntry(ZipOutputStream zip, String name, String text) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(text.getBytes(StandardCharsets.UTF_8));
    zip.closeEntry();
  }

  /** Runs another command on the same group, and adds its output to the bundle. */
  private void addCommandOutput(ZipOutputStream zip, String name, Object command, String... options)
      throws IOException {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(group.arguments());
    addEntry(zip, name, run(command, all));
  }

  private static String run(Object command, List<String> arguments) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text);
    CommandLines.create(command)
        .setOut(writer)
        .setErr(writer)
        .execute(arguments.toArray(new String[0]));
    return text.toString();
  }

  private String describeVersions(String time) {
    Runtime runtime = Runtime.getRuntime();
    return """
    collected: %s
    quorate: %s
    java: %s, %s
    system: %s %s, %s
    processors: %s, max heap: %s
    """
        .formatted(
            time,
            spec().root().version()[0],
            System.getProperty("java.vm.version"),
            System.getProperty("java.vendor"),
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            System.getProperty("os.arch"),
            runtime.availableProcessors(),
            FormatUtils.formatBytes(runtime.maxMemory()));
  }

  /** Removes passwords, tokens and other credentials. */
  static String redactSecrets(String settings) {
    String redacted = SECRET_KEY.matcher(settings).replaceAll("$1\"(redacted)\"");
    return SECRET_IN_URL.matcher(redacted).replaceAll("://(redacted)@");
  }

  private void inspect(ZipOutputStream zip, QuorateConfig settings) throws IOException {
    if (QuorateStorage.hasSharedLog(settings)) {
      addCommandOutput(zip, "log.txt", new InspectCommand());
    }
    Path groupDirectory = settings.dataDirectory().getParent();
    if (groupDirectory == null || !Files.isDirectory(groupDirectory)) {
      return; // There are no local files to inspect, because the replicas run on other machines.
    }
    List<Path> directories;
    try (Stream<Path> found = Files.list(groupDirectory)) {
      directories = found.filter(Files::isDirectory).sorted().toList();
    }
    for (Path directory : directories) {
      String text = run(new InspectCommand(), List.of(directory.toString()));
      addEntry(zip, "files-" + directory.getFileName() + ".txt", text);
    }
  }
}
