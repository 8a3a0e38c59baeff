// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.cli.CapturedLog;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.LoggingObserver;
import io.quorate.node.ServeSettings;
import io.quorate.node.ServeSettings.LogFormat;
import io.quorate.node.ServeSettings.LogLevel;
import io.quorate.node.config.ConfigurationException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("changes the process-wide log level")
class LogLevelReloaderTest {
  private final Logger all = (Logger) LoggerFactory.getLogger("io.quorate");
  @AutoClose private final CapturedLog captured = new CapturedLog("io.quorate", Level.INFO);
  @TempDir private Path tempDir;
  private int changes;

  private ServeSettings read(Path file) {
    try {
      LogLevel level = LogLevel.valueOf(Files.readString(file));
      return new ServeSettings(Optional.empty(), level, LogFormat.TEXT);
    } catch (IllegalArgumentException | IOException e) {
      throw new ConfigurationException("invalid level: " + e.getMessage());
    }
  }

  /** Writes the file with a distinct modification time, so that each change is detected. */
  private void write(Path file, String text) throws IOException {
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000_000L * ++changes));
  }

  @Test
  void reloadsLevelAndIgnoresInvalidFile() throws IOException {
    Path file = tempDir.resolve("quorate.conf");
    write(file, "INFO");
    LogLevelReloader log = new LogLevelReloader(file, LogLevel.INFO, () -> read(file));

    log.reloadIfChanged();
    assertThat(captured.events()).isEmpty();
    write(file, "WARN");
    log.reloadIfChanged();
    assertThat(all.getLevel()).isEqualTo(Level.WARN);
    assertThat(captured.events()).last().hasToString("[INFO] log level changed to WARN");

    write(file, "LOUD");
    log.reloadIfChanged();
    log.reloadIfChanged();
    assertThat(all.getLevel()).isEqualTo(Level.WARN);
    assertThat(captured.events()).hasSize(2);
    assertThat(captured.events().get(1).getFormattedMessage())
        .startsWith("cannot reload " + file + "; the log level stays WARN: invalid level: ");

    Files.delete(file); // some editors delete a file before they save it
    log.reloadIfChanged();
    assertThat(captured.events()).hasSize(2);
    write(file, "DEBUG");
    log.reloadIfChanged();
    assertThat(all.getLevel()).isEqualTo(Level.DEBUG);
  }

  /** Returns the line that {@code serve} logs for a role change. */
  private String line(String format) throws Exception {
    LoggerContext context = new LoggerContext();
    context.putProperty("quorate.log", "INFO");
    context.putProperty("quorate.log.format", format);
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(LogLevelReloaderTest.class.getResource("/logback.xml"));
    new LoggingObserver(GroupId.of("orders"), NodeId.of("n1"))
        .onRole(new RoleChange(Role.LEADER, 4, NodeId.of("n1"), "elected"));
    Iterator<?> appenders = context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders();
    @SuppressWarnings("unchecked")
    ConsoleAppender<ILoggingEvent> console = (ConsoleAppender<ILoggingEvent>) appenders.next();
    assertThat(appenders.hasNext()).isFalse();
    return new String(
        console.getEncoder().encode(captured.events().getFirst()), StandardCharsets.UTF_8);
  }

  @Test
  void textFormatIncludesTimestamp() throws Exception {
    assertThat(line("text"))
        .matches(
            "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z INFO  orders/n1 is LEADER in epoch"
                + " 4, leader n1: elected\\R");
  }

  @Test
  void jsonFormatHasStructuredFields() throws Exception {
    String line = line("json");
    assertThat(line).hasLineCount(1);
    JsonNode json = new ObjectMapper().readTree(line);
    assertThat(json.get("timestamp").longValue()).isPositive();
    assertThat(json.get("level").textValue()).isEqualTo("INFO");
    assertThat(json.get("formattedMessage").textValue())
        .isEqualTo("orders/n1 is LEADER in epoch 4, leader n1: elected");
    assertThat(json.get("kvpList").findValuesAsText("reason")).containsExactly("elected");
    assertThat(json.get("kvpList").findValuesAsText("event")).containsExactly("role");
  }
}
