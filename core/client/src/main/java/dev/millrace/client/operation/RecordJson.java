package dev.millrace.client.operation;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketName;
import dev.millrace.model.DiskId;
import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Maps plain records to JSON and back, for the API, for `--json` and for the catalog. An empty
/// `Optional` is left out. Enums are in lower case. Bucket names, keys and ids are strings.
///
/// Loading this class delays a command noticeably, even with the AOT cache. The file commands and
/// `run` must start quickly, so their routes use the codecs of `client.api` instead.
public final class RecordJson {
  /// The types that are written as strings.
  public static final List<Class<?>> STRING_TYPES =
      List.of(
          BucketName.class,
          ObjectKey.class,
          VersionId.class,
          JobId.class,
          NodeId.class,
          DiskId.class);

  private static final ObjectMapper MAPPER = mapper();

  private RecordJson() {}

  private static ObjectMapper mapper() {
    var names = new SimpleModule();
    STRING_TYPES.forEach(type -> names.addSerializer(type, ToStringSerializer.instance));
    parseWith(names, BucketName.class, BucketName::new);
    parseWith(names, ObjectKey.class, ObjectKey::new);
    parseWith(names, VersionId.class, VersionId::parse);
    parseWith(names, JobId.class, JobId::parse);
    parseWith(names, NodeId.class, NodeId::parse);
    parseWith(names, DiskId.class, DiskId::parse);
    // Don't treat a method such as `isEmpty()` as a field. Leave out null and empty `Optional`
    // fields (`NON_ABSENT`), but keep all the entries of a map (`ALWAYS`).
    var builder =
        JsonMapper.builder()
            .addModules(new Jdk8Module(), names)
            .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(
                    JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .enable(
                DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS,
                DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(
                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
    // Read a missing or null collection as an empty one, but reject null elements.
    for (Class<?> type : List.of(List.class, Set.class, Map.class)) {
      builder.withConfigOverride(
          type, it -> it.setSetterInfo(JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL)));
    }
    return builder.build();
  }

  private static <T> void parseWith(SimpleModule module, Class<T> type, Function<String, T> parse) {
    // Avoid Jackson's FromStringDeserializer, which would trim the spaces around an object key.
    module.addDeserializer(
        type,
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser parser, DeserializationContext context)
              throws IOException {
            return parse.apply(context.readValue(parser, String.class));
          }
        });
  }

  public static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("bug: no JSON for " + value.getClass(), e);
    }
  }

  /// The fields of a record, in their order, as strings, numbers, flags, lists and maps.
  public static Map<String, Object> fields(Record value) {
    return MAPPER.convertValue(value, new TypeReference<LinkedHashMap<String, Object>>() {});
  }

  /// The names of all fields of a record, in their order.
  public static List<String> fieldNames(Class<? extends Record> type) {
    return MAPPER
        .getSerializationConfig()
        .introspect(MAPPER.constructType(type))
        .findProperties()
        .stream()
        .map(property -> property.getName())
        .toList();
  }

  /// Parses JSON that Millrace wrote. Fields that a later release added are ignored.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static <T> T read(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  /// Parses JSON that a user wrote. Unknown fields are rejected.
  ///
  /// @throws IOException Jackson's exception, whose message quotes the input
  public static <T> T strict(byte[] json, Class<T> type) throws IOException {
    T value =
        MAPPER
            .readerFor(type)
            .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .readValue(json);
    if (value == null) {
      throw new IOException("not an object");
    }
    return value;
  }

  /// Reads a request. Unknown fields are refused.
  ///
  /// @param body a JSON object, or nothing
  /// @param values further fields, from the path and the query
  /// @throws MillraceException INVALID_ARGUMENT, naming the field
  public static <T> T request(byte[] body, Map<String, String> values, Class<T> type) {
    try {
      JsonNode tree = body.length == 0 ? MAPPER.createObjectNode() : MAPPER.readTree(body);
      if (!(tree instanceof ObjectNode fields)) {
        throw new IOException("not an object");
      }
      values.forEach(fields::put);
      T request =
          MAPPER
              .readerFor(type)
              .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              .readValue(fields);
      if (request instanceof Operation.Exact) {
        requireSameTypes(fields, MAPPER.valueToTree(request));
      }
      return request;
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  private static void requireSameTypes(JsonNode sent, JsonNode bound) {
    for (Map.Entry<String, JsonNode> field : bound.properties()) {
      if (sent.path(field.getKey()).getNodeType() != field.getValue().getNodeType()) {
        throw invalid("field '" + field.getKey() + "': missing or not valid");
      }
    }
  }

  /// Converts a parse failure to an error that names the field. Jackson's own messages are not
  /// passed on, because they quote the input, which may be a password.
  private static MillraceException invalid(IOException e) {
    if (e.getCause() instanceof MillraceException refusal) {
      return refusal;
    }
    String what = "body: not a JSON object";
    if (e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
      what =
          "field '"
              + Text.printable(String.valueOf(mapping.getPath().getFirst().getFieldName()))
              + (e instanceof UnrecognizedPropertyException
                  ? "': unknown"
                  : "': missing or not valid");
    }
    return invalid(what);
  }

  private static MillraceException invalid(String what) {
    return MillraceException.of(
        ErrorCode.INVALID_ARGUMENT, what, "/api/v1/openapi.json describes the request");
  }
}
