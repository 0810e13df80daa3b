package dev.millrace.gateway;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Validates JSON against the schemas of the API, and remembers which fields it has seen.
///
/// It is stricter than JSON Schema: an object may have only the fields that its schema names. The
/// published schemas allow others, because a later release may add some.
final class SchemaCheck {
  private static final Set<String> KEYWORDS =
      Set.of(
          "type",
          "properties",
          "required",
          "additionalProperties",
          "items",
          "enum",
          "const",
          "anyOf",
          "format",
          "description");

  /// A field of one record. All uses of the record have equal `properties`.
  private record Field(JsonNode properties, String name) {}

  private final Set<Field> seen = new HashSet<>();

  /// Returns what is wrong with a value. When nothing is, its fields count as seen.
  List<String> problems(JsonNode schema, JsonNode value) {
    return problems(schema, value, "$", seen);
  }

  /// Returns the fields of a schema that no valid value has had.
  Set<String> unseen(JsonNode schema) {
    Set<String> unseen = new TreeSet<>();
    JsonNode properties = schema.path("properties");
    for (Map.Entry<String, JsonNode> field : properties.properties()) {
      if (!seen.contains(new Field(properties, field.getKey()))) {
        unseen.add(field.getKey());
      }
      unseen(field.getValue()).forEach(inner -> unseen.add(field.getKey() + "." + inner));
    }
    Stream.concat(schema.path("anyOf").valueStream(), Stream.of(schema.path("items")))
        .filter(JsonNode::isObject)
        .forEach(inner -> unseen.addAll(unseen(inner)));
    return unseen;
  }

  private static List<String> problems(
      JsonNode schema, JsonNode value, String at, Set<Field> seen) {
    List<String> problems = new ArrayList<>();
    schema
        .propertyStream()
        .filter(keyword -> !KEYWORDS.contains(keyword.getKey()))
        .forEach(
            keyword -> problems.add(at + ": this check lacks the keyword " + keyword.getKey()));
    Set<Field> found = new HashSet<>();
    if (schema.has("anyOf")) {
      problems.addAll(problemsOfChoices(schema.get("anyOf"), value, at, found));
    } else if (schema.has("type")) {
      problems.addAll(problemsOfType(schema, value, at, found));
    }
    if (problems.isEmpty()) {
      seen.addAll(found);
    }
    return problems;
  }

  private static List<String> problemsOfChoices(
      JsonNode choices, JsonNode value, String at, Set<Field> seen) {
    List<List<String>> all =
        choices.valueStream().map(choice -> problems(choice, value, at, seen)).toList();
    return all.contains(List.<String>of()) ? List.of() : List.of(at + ": fits no choice: " + all);
  }

  private static List<String> problemsOfType(
      JsonNode schema, JsonNode value, String at, Set<Field> seen) {
    JsonNode type = schema.get("type");
    String actual = typeOf(value);
    if (!type.asString("").equals(actual)
        && type.valueStream().noneMatch(one -> one.asString().equals(actual))) {
      return List.of(at + ": " + actual + " instead of " + type);
    }
    if ((schema.has("enum") && schema.get("enum").valueStream().noneMatch(value::equals))
        || (schema.has("const") && !schema.get("const").equals(value))) {
      return List.of(at + ": " + value + " is not allowed by " + schema);
    }
    if (value.isArray()) {
      return value
          .valueStream()
          .flatMap(item -> problems(schema.path("items"), item, at + "[]", seen).stream())
          .toList();
    }
    return value.isObject() ? problemsOfObject(schema, value, at, seen) : List.of();
  }

  private static List<String> problemsOfObject(
      JsonNode schema, JsonNode value, String at, Set<Field> seen) {
    List<String> problems = new ArrayList<>();
    for (JsonNode name : schema.path("required")) {
      if (!value.has(name.asString())) {
        problems.add(at + "." + name.asString() + ": required, but missing");
      }
    }
    JsonNode properties = schema.path("properties");
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      String name = field.getKey();
      JsonNode inner =
          properties.has(name) ? properties.get(name) : schema.get("additionalProperties");
      if (inner == null) {
        problems.add(at + "." + name + ": not declared in gateway.schema");
      } else {
        seen.add(new Field(properties, name));
        problems.addAll(problems(inner, field.getValue(), at + "." + name, seen));
      }
    }
    return problems;
  }

  private static String typeOf(JsonNode value) {
    return switch (value.getNodeType()) {
      case OBJECT -> "object";
      case ARRAY -> "array";
      case STRING -> "string";
      case BOOLEAN -> "boolean";
      case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
      case NULL, MISSING, BINARY, POJO -> "null";
    };
  }
}
