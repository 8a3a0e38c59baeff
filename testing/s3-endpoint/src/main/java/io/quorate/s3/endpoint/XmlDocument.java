// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import javax.xml.stream.XMLStreamWriter;

/** Writes S3 XML responses element by element, and parses XML request bodies. */
final class XmlDocument {
  private static final String NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/";
  private static final XMLOutputFactory OUTPUT = XMLOutputFactory.newDefaultFactory();
  private static final XMLInputFactory INPUT = newInputFactory();

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final XMLStreamWriter out;

  private XmlDocument(String element, String namespace) {
    try {
      out = OUTPUT.createXMLStreamWriter(bytes, "UTF-8");
      out.writeStartDocument("UTF-8", "1.0");
      out.writeStartElement(element);
      if (!namespace.isEmpty()) {
        out.writeDefaultNamespace(namespace);
      }
    } catch (XMLStreamException e) {
      throw unexpectedFailure(e);
    }
  }

  private static XMLInputFactory newInputFactory() {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    return factory;
  }

  private static IllegalStateException unexpectedFailure(XMLStreamException e) {
    return new IllegalStateException("unexpected failure writing XML to memory", e);
  }

  private interface Step {
    void run() throws XMLStreamException;
  }

  private XmlDocument write(Step step) {
    try {
      step.run();
      return this;
    } catch (XMLStreamException e) {
      throw unexpectedFailure(e);
    }
  }

  /** Starts a document with the given root element. */
  static XmlDocument document(String element) {
    return new XmlDocument(element, NAMESPACE);
  }

  static S3Response error(S3ErrorException error, String resource, String requestId) {
    return new XmlDocument("Error", "")
        .text("Code", error.code())
        .text("Message", String.valueOf(error.getMessage()))
        .text("Resource", resource)
        .text("RequestId", requestId)
        .toResponse(error.status());
  }

  XmlDocument open(String element) {
    return write(() -> out.writeStartElement(element));
  }

  XmlDocument close() {
    return write(out::writeEndElement);
  }

  /** Sets {@code xsi:type} on the most recently opened element. */
  XmlDocument type(String type) {
    return write(() -> {
      out.writeNamespace("xsi", "http://www.w3.org/2001/XMLSchema-instance");
      out.writeAttribute("xsi:type", type);
    });
  }

  /** Writes an element that contains only text. */
  XmlDocument text(String element, Object text) {
    return open(element).write(() -> out.writeCharacters(text.toString())).close();
  }

  /** Writes the fixed owner of all buckets and objects. */
  XmlDocument owner(String element) {
    return open(element).text("ID", "quorate").text("DisplayName", "quorate").close();
  }

  /** Ends the document and returns it as a successful response. */
  S3Response toResponse() {
    return toResponse(200);
  }

  private S3Response toResponse(int status) {
    write(out::writeEndDocument).write(out::close);
    var body = new ByteArrayInputStream(bytes.toByteArray());
    return new S3Response(status, new TreeMap<>(), body, bytes.size())
        .with("Content-Type", "application/xml");
  }

  /**
   * Parses a list in a request body.
   *
   * @param element the name of the element that encloses each item
   * @return maps from element name to text: first for the elements outside any item, then one per
   *     item
   */
  static List<Map<String, String>> parseItems(byte[] document, String element)
      throws S3ErrorException {
    List<Map<String, String>> items = new ArrayList<>();
    Map<String, String> topLevel = new TreeMap<>();
    items.add(topLevel);
    try {
      XMLStreamReader in = INPUT.createXMLStreamReader(new ByteArrayInputStream(document));
      Map<String, String> now = topLevel;
      in.nextTag();
      while (in.hasNext()) {
        int event = in.next();
        if (event == XMLStreamConstants.END_ELEMENT) {
          now = topLevel;
        } else if (event == XMLStreamConstants.START_ELEMENT) {
          if (in.getLocalName().equals(element)) {
            now = new TreeMap<>();
            items.add(now);
          } else {
            now.put(in.getLocalName(), in.getElementText());
          }
        }
      }
      return items;
    } catch (XMLStreamException e) {
      throw new S3ErrorException(
          400,
          "MalformedXML",
          "the body is not a valid XML document with <%s> elements".formatted(element));
    }
  }
}
