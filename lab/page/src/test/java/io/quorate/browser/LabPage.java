// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import com.sun.net.httpserver.SimpleFileServer.OutputLevel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Serves the lab's web page on the loopback interface and controls it through Chromium. */
final class LabPage {
  static final Path WEB = Path.of(System.getProperty("lab.web", "target/web"));
  private static final Path SCREENSHOTS =
      Path.of(System.getProperty("lab.shots", "target/screenshots"));

  final ChromiumDriver chromium = new ChromiumDriver();
  private final HttpServer server;

  LabPage() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = SimpleFileServer.createFileServer(any, WEB.toAbsolutePath(), OutputLevel.NONE);
    server.start();
    load("");
  }

  static String linkTo(String script) {
    return "#story=" + URLEncoder.encode(script, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Loads the page from scratch. */
  void load(String fragment) throws Exception {
    chromium.open("http://localhost:" + server.getAddress().getPort() + "/index.html" + fragment);
    awaitSimulation();
  }

  /** Loads the page as a new visitor would see it. */
  void loadWithoutStorage(String fragment) throws Exception {
    clearStorage("localStorage.clear(); sessionStorage.clear()");
    load(fragment);
  }

  /** Loads the page without what the browser stores for one tab. */
  void loadInNewTab(String fragment) throws Exception {
    clearStorage("sessionStorage.clear()");
    load(fragment);
  }

  /** Clears storage after the page has stored its session for the last time. */
  private void clearStorage(String statements) throws Exception {
    chromium.evaluate("addEventListener('pagehide', () => {" + statements + "})");
  }

  void reload() throws Exception {
    chromium.reload();
    awaitSimulation();
  }

  /** Returns the text in the editor. */
  String script() throws Exception {
    return chromium.evaluate(query("#script") + ".value").asText();
  }

  /** Navigates to a URL fragment without reloading the page. */
  void navigateTo(String fragment) throws Exception {
    chromium.evaluate(
        "document.body.dataset.state = ''; history.replaceState(null, '', '#none'); location.hash ="
            + " "
            + JsonWriter.write(fragment));
    awaitSimulation();
  }

  private void awaitSimulation() throws Exception {
    chromium.await("['ready', 'failed'].includes(document.body.dataset.state)");
  }

  private static String query(String selector) {
    return "document.querySelector(" + JsonWriter.write(selector) + ")";
  }

  String text(String selector) throws Exception {
    return chromium.evaluate(query(selector) + ".textContent").asText();
  }

  boolean isOnScreen(String selector) throws Exception {
    return evaluateBoolean(
        "(box => box.top >= 0 && box.bottom <= innerHeight)(%s.getBoundingClientRect())"
            .formatted(query(selector)));
  }

  int count(String selector) throws Exception {
    return chromium
        .evaluate("document.querySelectorAll(" + JsonWriter.write(selector) + ").length")
        .asInt();
  }

  boolean evaluateBoolean(String expression) throws Exception {
    return chromium.evaluate(expression).asBoolean();
  }

  void awaitText(String selector, String text) throws Exception {
    chromium.await(query(selector) + ".textContent.includes(" + JsonWriter.write(text) + ")");
  }

  /** Clicks the centre of an element with the mouse. */
  void click(String selector) throws Exception {
    clickNode(query(selector));
  }

  /** Opens the menu of an element, and clicks the item that starts with the label. */
  void choose(String selector, String label) throws Exception {
    click(selector);
    assertThat(count("#menu[hidden]")).as("the menu of %s is closed", selector).isZero();
    clickNode(
        "[...document.querySelectorAll('#menu button')].find(item => item.textContent.startsWith("
            + JsonWriter.write(label)
            + "))");
  }

  private void clickNode(String node) throws Exception {
    JsonNode centre =
        chromium.evaluate(
            """
            (node => {
              node.scrollIntoView({block: 'nearest'});
              const {x, y, width, height} = node.getBoundingClientRect();
              return [x + width / 2, y + height / 2];
            })(%s)
            """
                .formatted(node));
    chromium.click(centre.get(0).asDouble(), centre.get(1).asDouble());
    awaitSimulation();
  }

  /** Focuses an element and presses Enter. */
  void press(String selector) throws Exception {
    chromium.evaluate(query(selector) + ".focus()");
    chromium.pressKey("Enter", "Enter", 13);
    awaitSimulation();
  }

  void type(String selector, String value) throws Exception {
    chromium.evaluate(
        """
        (node => {
          node.value = %s;
          for (const type of ['input', 'change']) node.dispatchEvent(new Event(type, {bubbles: true}));
        })(%s)
        """
            .formatted(JsonWriter.write(value), query(selector)));
    awaitSimulation();
  }

  /** Moves the timeline slider as close as possible to the given simulated time. */
  void seek(int millis) throws Exception {
    type("#slider", Integer.toString(millis));
  }

  void openTab(String id) throws Exception {
    if (count("#" + id + "[hidden]") > 0) {
      press("[aria-controls=" + id + "]");
    }
  }

  void screenshot(String name) throws Exception {
    chromium.screenshot(SCREENSHOTS.resolve(name + ".png"));
  }

  void close() throws Exception {
    server.stop(0);
    chromium.close();
  }
}
