package dev.millrace.client.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RecordJsonTest {
  record Request(
      List<String> plain,
      Optional<List<String>> list,
      Optional<Map<String, String>> map,
      Optional<Object> any,
      long count) {}

  private static Request read(String json) {
    return RecordJson.request(json.replace('\'', '"').getBytes(UTF_8), Map.of(), Request.class);
  }

  @ParameterizedTest
  @CsvSource({
    "{'plain':[null]}, plain",
    "{'list':[null]}, list",
    "{'map':{'a':null}}, map",
    "{'count':1000000000000000000000000}, count"
  })
  void anInvalidValueIsRefusedWithItsField(String json, String field) {
    assertThatThrownBy(() -> read(json))
        .hasMessageStartingWith("field '" + field + "': missing or not valid");
  }

  @Test
  void missingAndNullFieldsAreEmpty() {
    var empty = new Request(List.of(), Optional.empty(), Optional.empty(), Optional.empty(), 0);
    assertThat(read("{}")).isEqualTo(empty);
    assertThat(read("{'plain':null,'list':null,'map':null,'any':null}")).isEqualTo(empty);
  }

  @Test
  void anUntypedValueMayContainNull() {
    assertThat(read("{'any':[null]}").any()).contains(Collections.singletonList(null));
  }
}
