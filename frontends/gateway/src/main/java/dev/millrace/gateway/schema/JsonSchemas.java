package dev.millrace.gateway.schema;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaGenerationContext;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import com.github.victools.jsonschema.generator.impl.module.EnumModule;
import dev.millrace.client.Jobs;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.model.JobState;
import dev.millrace.model.ProgramSetting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Derives JSON schemas (draft 2020-12) from records. Not thread-safe.
public final class JsonSchemas {
  /// The enums that the API's hand-written JSON codecs write in upper case. They write all others
  /// in lower case.
  private static final Set<Class<?>> IN_CAPITALS =
      Set.of(JobState.class, Jobs.JobRequest.Reuse.class);

  private static final Set<Class<?>> MAY_BE_EMPTY =
      Set.of(Optional.class, List.class, Set.class, Map.class);

  private final SchemaGenerator generator;

  /// @param isOptionalType whether a field of this type may be left out
  private JsonSchemas(Predicate<Class<?>> isOptionalType, Set<Class<?>> inCapitals) {
    var config =
        new SchemaGeneratorConfigBuilder(SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
            .with(Option.INLINE_ALL_SCHEMAS, Option.MAP_VALUES_AS_ADDITIONAL_PROPERTIES)
            .without(
                Option.SCHEMA_VERSION_INDICATOR,
                Option.FLATTENED_ENUMS,
                Option.PUBLIC_STATIC_FIELDS)
            .with(
                new EnumModule(value ->
                    inCapitals.contains(value.getDeclaringClass())
                        ? value.name()
                        : value.name().toLowerCase(Locale.ROOT)));
    config
        .forFields()
        .withRequiredCheck(field ->
            field.getDeclaringType().isInstanceOf(Operation.Exact.class)
                || !isOptionalType.test(field.getDeclaredType().getErasedType()))
        .withPropertyNameOverrideResolver(JsonSchemas::declaredName);
    config
        .forTypesInGeneral()
        .withCustomDefinitionProvider(JsonSchemas::definition)
        .withTypeAttributeOverride((schema, scope, _) -> addSettings(schema, scope.getType()));
    this.generator = new SchemaGenerator(config.build());
  }

  /// Returns a generator for the request records of an `Operation`, which [RecordJson] reads.
  public static JsonSchemas forRequests() {
    return new JsonSchemas(
        type -> type.isPrimitive() || MAY_BE_EMPTY.contains(type), RecordJson.UPPER_CASE_ENUMS);
  }

  /// Returns a generator for the response records of an `Operation`. [RecordJson] writes all of
  /// their fields, except for an empty `Optional`.
  public static JsonSchemas forResponses() {
    return new JsonSchemas(Optional.class::equals, RecordJson.UPPER_CASE_ENUMS);
  }

  /// Returns a generator for the records of this package, which describe the JSON of the API's
  /// hand-written codecs.
  public static JsonSchemas forCodecs() {
    return new JsonSchemas(Optional.class::equals, IN_CAPITALS);
  }

  /// Returns a new, self-contained schema for a type.
  public ObjectNode of(Class<?> type) {
    return generator.generateSchema(type);
  }

  private static void addSettings(ObjectNode schema, ResolvedType type) {
    if (type.getErasedType() == JobSchemas.Command.class) {
      ProgramSetting.flags().forEach(flag -> addOptional(schema, flag.name(), "boolean"));
      ProgramSetting.texts().forEach(text -> addOptional(schema, text.name(), "string"));
    }
  }

  private static void addOptional(ObjectNode schema, String name, String type) {
    schema.withObjectProperty("properties").putObject(name).putArray("type").add(type).add("null");
  }

  private static @Nullable String declaredName(FieldScope field) {
    JsonProperty property = field.getAnnotation(JsonProperty.class);
    return property == null ? null : property.value();
  }

  private static @Nullable CustomDefinition definition(
      ResolvedType type, SchemaGenerationContext context) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    if (RecordJson.STRING_TYPES.contains(type.getErasedType())) {
      return new CustomDefinition(schema.put("type", "string"));
    }
    if (type.getErasedType() == Either.class) {
      ArrayNode choices = schema.putArray("anyOf");
      type.getTypeParameters().forEach(it -> choices.add(context.createDefinitionReference(it)));
      return new CustomDefinition(schema);
    }
    return null;
  }
}
