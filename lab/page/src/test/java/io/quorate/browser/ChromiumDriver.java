// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Controls a headless Chromium browser with a single tab through the DevTools protocol. */
final class ChromiumDriver implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  // The timeout allows for WebAssembly compilation on the first page load.
  private static final long TIMEOUT_SECONDS = 240;

  private final Process process;
  private final HttpClient http = HttpClient.newHttpClient();
  private final BlockingQueue<JsonNode> received = new LinkedBlockingQueue<>();
  private final List<String> errors = new ArrayList<>();
  private final Set<String> finishedLoaders = new HashSet<>();
  private final WebSocket socket;
  private final String session;
  private int calls;

  /** Starts Chromium from the PATH, or from the {@code chromium} system property if set. */
  ChromiumDriver() throws Exception {
    // The profile is left for "mvn clean", because child processes write to it after close().
    Path profile = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "chromium");
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("chromium", "chromium"),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // Chromium requires this flag when it runs as root.
    }
    command.add("about:blank");
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    socket =
        http.newWebSocketBuilder()
            .buildAsync(URI.create(readDevToolsAddress()), new DevToolsListener())
            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    JsonNode target = send("Target.createTarget", Map.of("url", "about:blank"), "");
    Map<String, Object> attach = Map.of("targetId", target.path("targetId"), "flatten", true);
    session = send("Target.attachToTarget", attach, "").path("sessionId").asText();
    call("Page.enable", Map.of());
    call("Page.setLifecycleEventsEnabled", Map.of("enabled", true));
    call("Runtime.enable", Map.of());
    call("Log.enable", Map.of());
  }

  private String readDevToolsAddress() throws IOException {
    BufferedReader output =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.contains("ws://")) {
        Thread.ofVirtual().start(() -> output.lines().forEach(_ -> {}));
        return line.substring(line.indexOf("ws://")).trim();
      }
    }
    throw new IOException("Chromium exited before opening its DevTools port");
  }

  private final class DevToolsListener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        try {
          received.add(JSON.readTree(text.toString()));
        } catch (IOException e) {
          throw new IllegalStateException(e);
        }
        text.setLength(0);
      }
      from.request(1);
      return null;
    }
  }

  private JsonNode send(String method, Map<String, ?> parameters, String sessionId)
      throws Exception {
    int id = ++calls;
    ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
    message.set("params", JSON.valueToTree(parameters));
    if (!sessionId.isEmpty()) {
      message.put("sessionId", sessionId);
    }
    socket.sendText(message.toString(), true).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    while (true) {
      JsonNode next = receive("a response to " + method);
      if (next.path("id").asInt() == id) {
        if (next.has("error")) {
          throw new IllegalStateException(method + ": " + next.path("error"));
        }
        return next.path("result");
      }
    }
  }

  private JsonNode receive(String expected) throws InterruptedException {
    JsonNode next = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new IllegalStateException("timed out waiting for " + expected);
    }
    recordErrors(next);
    if (next.path("method").asText().equals("Page.lifecycleEvent")
        && next.at("/params/name").asText().equals("load")) {
      finishedLoaders.add(next.at("/params/loaderId").asText());
    }
    return next;
  }

  private void recordErrors(JsonNode event) {
    String method = event.path("method").asText();
    JsonNode parameters = event.path("params");
    if (method.equals("Runtime.exceptionThrown")) {
      errors.add(parameters.path("exceptionDetails").toString());
    }
    if (method.equals("Log.entryAdded")
        && parameters.path("entry").path("level").asText().equals("error")) {
      errors.add(parameters.path("entry").toString());
    }
  }

  JsonNode call(String method, Map<String, ?> parameters) throws Exception {
    return send(method, parameters, session);
  }

  /** Returns the errors that the page has reported so far. */
  List<String> errors() {
    return errors;
  }

  void setViewport(int width, int height, boolean dark) throws Exception {
    setViewport(width, height, dark, "reduce");
  }

  void setViewport(int width, int height, boolean dark, String motion) throws Exception {
    boolean small = width < 600;
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", small));
    Map<String, String> scheme =
        Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light");
    Map<String, String> reducedMotion = Map.of("name", "prefers-reduced-motion", "value", motion);
    call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme, reducedMotion)));
  }

  void open(String address) throws Exception {
    // Open a blank page first to force a reload even if only the URL fragment differs.
    navigate("about:blank");
    navigate(address);
  }

  void reload() throws Exception {
    finishedLoaders.clear();
    call("Page.reload", Map.of());
    while (finishedLoaders.isEmpty()) {
      receive("the page to reload");
    }
  }

  /** Waits for the new document, because {@code Page.navigate} can return before it exists. */
  private void navigate(String address) throws Exception {
    String loader = call("Page.navigate", Map.of("url", address)).required("loaderId").asText();
    while (!finishedLoaders.remove(loader)) {
      receive(address + " to load");
    }
  }

  /** Evaluates a JavaScript expression, and awaits the result if it is a promise. */
  JsonNode evaluate(String expression) throws Exception {
    Map<String, Object> request =
        Map.of("expression", expression, "awaitPromise", true, "returnByValue", true);
    JsonNode answer = call("Runtime.evaluate", request);
    if (answer.has("exceptionDetails")) {
      throw new IllegalStateException(answer.path("exceptionDetails").toString());
    }
    return answer.path("result").path("value");
  }

  /** Waits until a JavaScript expression evaluates to true. */
  void await(String expression) throws Exception {
    evaluate(
        "new Promise(done => { const look = () => { let is = false; try { is = "
            + expression
            + " } catch {} is ? done(true) : setTimeout(look, 20) }; look() })");
  }

  void click(double x, double y) throws Exception {
    for (String type : List.of("mousePressed", "mouseReleased")) {
      call(
          "Input.dispatchMouseEvent",
          Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 1));
    }
  }

  void pressKey(String key, String code, int number) throws Exception {
    String text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
    for (String type : List.of("keyDown", "keyUp")) {
      call(
          "Input.dispatchKeyEvent",
          Map.of(
              "type",
              type,
              "key",
              key,
              "code",
              code,
              "windowsVirtualKeyCode",
              number,
              "text",
              type.equals("keyDown") ? text : ""));
    }
  }

  void screenshot(Path file) throws Exception {
    Map<String, Object> whole = Map.of("format", "png", "optimizeForSpeed", true);
    byte[] png =
        Base64.getDecoder().decode(call("Page.captureScreenshot", whole).path("data").asText());
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, png);
  }

  @Override
  public void close() throws Exception {
    process.destroy();
    if (!process.waitFor(20, TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
    // close() waits without a limit for the WebSocket, which can stay open after the browser exits.
    http.shutdownNow();
  }
}
