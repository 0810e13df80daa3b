package dev.millrace.s3client.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Text;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// An element of an S3 XML document, without namespaces or attributes. Invalid XML causes a
/// MalformedXML error.
///
/// @param text exactly as it was sent, including white space
public record XmlElement(String name, String text, List<XmlElement> children) {
  private static final int MAX_DEPTH = 16;

  /// This limit is enough to list the 10,000 parts of a multipart upload with all their fields.
  private static final int MAX_ELEMENTS = 100_000;

  /// An element whose end tag hasn't been read yet.
  private record Open(String name, StringBuilder text, List<XmlElement> children) {}

  public XmlElement {
    children = List.copyOf(children);
  }

  /// Parses a document. Documents with a DTD are rejected, so there can be no custom entities.
  ///
  /// @param root the required name of the root element
  public static XmlElement parse(byte[] document, String root) {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    XmlElement element;
    try {
      // Decode here, because the parser prints its own decoding errors to standard error. A leading
      // byte order mark and white space are dropped before parsing.
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(document)).toString();
      element =
          read(
              factory.createXMLStreamReader(
                  new StringReader(text.replaceFirst("^[\\uFEFF\\s]+", ""))));
    } catch (XMLStreamException | CharacterCodingException _) {
      throw S3Error.MALFORMED_XML.exception();
    }
    if (!element.name.equals(root)) {
      throw malformed("The root element must be " + root);
    }
    return element;
  }

  private static XmlElement read(XMLStreamReader reader) throws XMLStreamException {
    // The stack of open elements. A nameless one at the bottom receives the root as its child.
    Deque<Open> path = new ArrayDeque<>();
    path.push(new Open("", new StringBuilder(), new ArrayList<>()));
    int count = 0;
    while (reader.hasNext()) {
      switch (reader.next()) {
        case XMLStreamConstants.START_ELEMENT -> {
          if (path.size() > MAX_DEPTH || ++count > MAX_ELEMENTS) {
            throw malformed("The XML has too many elements, or is nested too deeply");
          }
          path.push(new Open(reader.getLocalName(), new StringBuilder(), new ArrayList<>()));
        }
        case XMLStreamConstants.END_ELEMENT -> {
          Open done = path.pop();
          path.element()
              .children
              .add(new XmlElement(done.name, done.text.toString(), done.children));
        }
        case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA ->
            path.element().text.append(reader.getText());
        case XMLStreamConstants.DTD, XMLStreamConstants.ENTITY_REFERENCE ->
            throw malformed("The XML must have no document type and no entities");
        default -> {}
      }
    }
    return path.element().children.getFirst();
  }

  /// The children with this name.
  public List<XmlElement> all(String child) {
    return children.stream().filter(it -> it.name.equals(child)).toList();
  }

  /// Returns the child with this name, if any. Fails if there are several.
  public Optional<XmlElement> optional(String child) {
    List<XmlElement> found = all(child);
    if (found.size() > 1) {
      throw malformed(name + " has more than one " + child);
    }
    return found.stream().findFirst();
  }

  public XmlElement required(String child) {
    return optional(child).orElseThrow(() -> malformed(name + " has no " + child));
  }

  /// The text of a child, if the child exists.
  public Optional<String> text(String child) {
    return optional(child).map(XmlElement::text);
  }

  /// The text as a whole number.
  public long number() {
    try {
      return Long.parseLong(text.strip());
    } catch (NumberFormatException _) {
      throw malformed(name + " is not a whole number");
    }
  }

  /// The text as `true` or `false`.
  public boolean flag() {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw malformed(name + " is not true or false");
    };
  }

  /// Rejects children with other names, so that none is silently ignored.
  public XmlElement allowOnly(String... names) {
    for (XmlElement child : children) {
      if (!List.of(names).contains(child.name)) {
        throw malformed(name + " can't have the element " + Text.printable(child.name));
      }
    }
    return this;
  }

  /// Returns this element without the children that have these names, which stand for unsupported
  /// features. Such a child must be empty or `false`. Otherwise it asks for its feature, and this
  /// method throws S3's NotImplemented error.
  public XmlElement rejectUnsupported(String... names) {
    List<XmlElement> rest = new ArrayList<>();
    for (XmlElement child : children) {
      if (!List.of(names).contains(child.name)) {
        rest.add(child);
      } else if (!child.children.isEmpty() || !child.text.strip().matches("(?i)(false)?")) {
        throw S3Exception.notImplemented(child.name);
      }
    }
    return new XmlElement(name, text, rest);
  }

  private static S3Exception malformed(String message) {
    return S3Error.MALFORMED_XML.exception(message);
  }
}
