package dev.millrace.s3client.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/// Writes an S3 XML document. Not thread-safe.
///
/// ```java
/// new XmlWriter("Tagging").open("TagSet").open("Tag").add("Key", key).close().close().bytes();
/// ```
public final class XmlWriter {
  public static final String MEDIA_TYPE = "application/xml";

  private static final String NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  @FunctionalInterface
  private interface Step {
    void run() throws XMLStreamException;
  }

  private final StringWriter text = new StringWriter();
  private final XMLStreamWriter xml;

  /// Begins a document in the namespace of S3.
  public XmlWriter(String root) {
    this(root, NAMESPACE);
  }

  /// @param namespace empty for none
  public XmlWriter(String root, String namespace) {
    try {
      xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
      xml.writeStartDocument("UTF-8", "1.0");
      xml.writeStartElement(root);
      if (!namespace.isEmpty()) {
        xml.writeDefaultNamespace(namespace);
      }
    } catch (XMLStreamException e) {
      throw bug(e);
    }
  }

  public static XmlWriter withoutNamespace(String root) {
    return new XmlWriter(root, "");
  }

  /// A time as S3 writes it in XML.
  public static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  public XmlWriter open(String name) {
    return write(() -> xml.writeStartElement(name));
  }

  /// Adds an attribute to the element that was just opened.
  public XmlWriter attribute(String name, String value) {
    return write(() -> xml.writeAttribute(name, value));
  }

  public XmlWriter close() {
    return write(xml::writeEndElement);
  }

  /// Adds an element with a text.
  public XmlWriter add(String name, String value) {
    return open(name).text(value).close();
  }

  public XmlWriter add(String name, long value) {
    return add(name, Long.toString(value));
  }

  public XmlWriter add(String name, boolean value) {
    return add(name, Boolean.toString(value));
  }

  /// Adds an element if there is a value.
  public XmlWriter add(String name, Optional<?> value) {
    return value.isPresent() ? add(name, value.get().toString()) : this;
  }

  /// Adds text to the open element. As at AWS, control characters are written as numeric character
  /// references.
  public XmlWriter text(String value) {
    return write(() -> {
      int start = 0;
      for (int i = 0; i < value.length(); i++) {
        char c = value.charAt(i);
        if (c < ' ' && c != '\n' && c != '\t') {
          xml.writeCharacters(value.substring(start, i));
          xml.writeEntityRef("#" + (int) c);
          start = i + 1;
        }
      }
      xml.writeCharacters(value.substring(start));
    });
  }

  /// Closes all open elements, and returns the document.
  public byte[] bytes() {
    write(xml::writeEndDocument).write(xml::flush);
    return text.toString().getBytes(UTF_8);
  }

  private XmlWriter write(Step step) {
    try {
      step.run();
      return this;
    } catch (XMLStreamException e) {
      throw bug(e);
    }
  }

  private static IllegalStateException bug(XMLStreamException cause) {
    return new IllegalStateException("bug: XML can't be written to memory", cause);
  }
}
