package dev.millrace.system.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.api.BearerToken;
import dev.millrace.gateway.ApiConfig;
import dev.millrace.gateway.ApiServer;
import dev.millrace.gateway.Site;
import dev.millrace.http.HttpLimits;
import dev.millrace.node.EmbeddedNode;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

final class OpenApiTest {
  @Test
  void aParserThatIsNotOursAcceptsTheDescriptionOfEveryRoute(@TempDir Path home)
      throws IOException {
    var config =
        new ApiConfig(
            "127.0.0.1",
            0,
            Optional.empty(),
            BearerToken::random,
            List.of(),
            HttpLimits.standard(),
            Site.STANDARD,
            Optional.empty());
    try (EmbeddedNode node = EmbeddedNode.open(home);
        ApiServer server = ApiServer.start(config, node.service(), List.of(), Optional::empty);
        InputStream body =
            URI.create("http://127.0.0.1:" + server.port() + "/api/v1/openapi.json")
                .toURL()
                .openStream()) {
      byte[] json = body.readAllBytes();
      SwaggerParseResult parsed = new OpenAPIV3Parser().readContents(new String(json, UTF_8));
      assertThat(parsed.getMessages()).isEmpty();
      assertThat(
              parsed.getOpenAPI().getPaths().values().stream()
                  .flatMap(path -> path.readOperations().stream()))
          .hasSameSizeAs(server.table());

      JsonNode paths = new ObjectMapper().readTree(json).get("paths");
      JsonNode add =
          paths.at("/~1api~1v1~1users/post/requestBody/content/application~1json/schema");
      assertThat(add.get("required")).hasToString("[\"name\",\"role\"]");
      assertThat(add.at("/properties/role/enum")).hasToString("[\"administrator\",\"user\"]");
      JsonNode grant = paths.at("/~1api~1v1~1users~1{name}~1grant/post");
      assertThat(grant.at("/parameters/0/in").asString()).isEqualTo("path");
      assertThat(grant.at("/requestBody/content/application~1json/schema/properties/bucket"))
          .hasToString("{\"type\":\"string\"}");
      JsonNode nodes = paths.at("/~1api~1v1~1nodes/get/responses/200/content/application~1json");
      assertThat(nodes.at("/schema/required")).hasToString("[\"nodes\"]");
    }
  }
}
