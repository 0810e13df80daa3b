package dev.millrace.notices;

import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// A bill of materials in the JSON of CycloneDX 1.6. It has no time and no serial number, so equal
/// packages have equal ones.
final class Sbom {
  private Sbom() {}

  static String of(String version, List<Component> components) {
    ObjectNode bom = JsonNodeFactory.instance.objectNode();
    bom.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
    ObjectNode millrace = bom.putObject("metadata").putObject("component");
    millrace.put("type", "application").put("name", "millrace").put("version", version);
    millrace.putArray("licenses").addObject().put("expression", "Apache-2.0");
    components.forEach(component -> add(bom, component));
    return bom.toPrettyString() + "\n";
  }

  private static void add(ObjectNode parent, Component component) {
    ObjectNode json = parent.withArrayProperty("components").addObject();
    json.put("type", "library").put("name", component.name());
    if (!component.version().isEmpty()) {
      json.put("version", component.version());
    }
    if (!component.group().isEmpty()) {
      json.put("group", component.group());
      json.put(
          "purl",
          "pkg:maven/" + component.group() + "/" + component.name() + "@" + component.version());
    }
    if (component.name().equals(JavaRuntime.NAME)) {
      // Scanners know each build of OpenJDK under these names, and without the build's number.
      String release = component.version().split("[-+]", 2)[0];
      json.put("cpe", "cpe:2.3:a:oracle:openjdk:" + release + ":*:*:*:*:*:*:*");
      json.put("purl", "pkg:generic/oracle/openjdk@" + release);
    }
    if (!component.licence().isEmpty()) {
      json.putArray("licenses").addObject().put("expression", component.licence());
    }
    if (!component.copyright().isEmpty()) {
      json.put("copyright", "Copyright (c) " + component.copyright());
    }
    if (!component.source().isEmpty()) {
      json.putArray("externalReferences")
          .addObject()
          .put("type", "vcs")
          .put("url", component.source());
    }
    component.parts().forEach(part -> add(json, part));
  }
}
