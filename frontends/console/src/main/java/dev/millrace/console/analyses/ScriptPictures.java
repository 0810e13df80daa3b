package dev.millrace.console.analyses;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.http.Response;
import dev.millrace.program.Script;
import java.util.Map;

/// Sends the images produced by a user's analysis script. Whatever they contain, the headers make
/// the browser treat them as PNG and execute nothing.
final class ScriptPictures {

  private ScriptPictures() {}

  static void send(ConsoleRequest request) {
    String file = request.query().required("file");
    if (!file.matches("pictures/\\d{1,9}\\.png")) {
      throw invalid("file: not an image from an analysis result: open the analysis report");
    }
    byte[] bytes =
        ResultFolder.of(request).source(request.millrace(), file).bytes(0, Script.MAX_BYTES);
    Map<String, String> headers = ConsoleRequest.dataHeaders("image/png");
    headers.put("Content-Security-Policy", "sandbox");
    request.exchange().respond(new Response(200, headers, bytes));
  }
}
