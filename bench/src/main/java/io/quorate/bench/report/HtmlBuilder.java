// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import java.util.ArrayList;
import java.util.List;

/** Builds an HTML fragment. All text and attribute values are escaped. */
final class HtmlBuilder {
  private final StringBuilder out = new StringBuilder();
  private final List<String> open = new ArrayList<>();

  /** Opens an element. {@code attributes} alternates names and values. */
  HtmlBuilder open(String element, String... attributes) {
    out.append('<').append(element);
    for (int i = 0; i < attributes.length; i += 2) {
      out.append(' ').append(attributes[i]);
      out.append("=\"").append(escape(attributes[i + 1])).append('"');
    }
    out.append('>');
    open.add(element);
    return this;
  }

  /** Closes the element that was opened last. */
  HtmlBuilder close() {
    out.append("</").append(open.remove(open.size() - 1)).append('>');
    return this;
  }

  /** Closes the current element and starts a new line. */
  HtmlBuilder closeLine() {
    close();
    out.append('\n');
    return this;
  }

  HtmlBuilder text(String text) {
    out.append(escape(text));
    return this;
  }

  /** Adds an element that contains only text. */
  HtmlBuilder textElement(String element, String text, String... attributes) {
    return open(element, attributes).text(text).close();
  }

  /** Adds a span of the given style, unless the text is empty. */
  HtmlBuilder span(String text, String style) {
    return text.isEmpty() ? this : textElement("span", text, "class", style);
  }

  /** Adds a bulleted list. */
  HtmlBuilder list(List<String> items, String... attributes) {
    open("ul", attributes);
    items.forEach(item -> textElement("li", item));
    return closeLine();
  }

  /** Adds a fragment that another builder has produced. */
  HtmlBuilder raw(String fragment) {
    out.append(fragment);
    return this;
  }

  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
