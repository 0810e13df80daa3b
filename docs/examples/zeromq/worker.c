/* A foreign worker that turns a to z into capitals. It runs until it is stopped or refused. */
#include <ctype.h>
#include <unistd.h>

#include "connection.h"

enum { IDLE = 1, RUNNING, FINISHED, FAILED };

static const char OFFER[] =
    "{\"offer\": {\"version\": 1, \"split\": \"bytes\", \"description\": \"Turns a to z into capitals.\"}}";

static struct connection gateway;

/* The program. */
static bool capitalize(char *piece, size_t bytes, FILE *output) {
  for (size_t i = 0; i < bytes; i++) piece[i] = (char)toupper((unsigned char)piece[i]);
  return fwrite(piece, 1, bytes, output) == bytes && fflush(output) == 0;
}

static cJSON *with(cJSON *object, const char *name, double number) {
  cJSON_AddNumberToObject(object, name, number);
  return object;
}

static cJSON *about(double attempt) { return with(cJSON_CreateObject(), "attempt", attempt); }

static int compute(struct worker_request task, double attempt, FILE *output) {
  int error = report(&gateway, task.job, RUNNING, about(attempt));
  for (uint64_t i = 0; i < task.num_input_files && !error; i++) {
    error = fetch(&gateway, task.job, "input", with(about(attempt), "index", (double)i), capitalize, output);
  }
  if (error) return error;

  uint64_t length = (uint64_t)ftello(output);
  rewind(output);
  error = store(&gateway, task.job, "output", about(attempt), output, length);
  if (error) return error;
  return report(&gateway, task.job, FINISHED, with(about(attempt), "output_length", (double)length));
}

/* Asks for a task, and runs it if there is one. */
static int work(void) {
  int error = report(&gateway, (struct uuid){0, 0}, IDLE, cJSON_Parse(OFFER));
  if (error || gateway.header.generic.message_type != WORKER_REQUEST) return error;

  struct worker_request task = gateway.header.worker_request;
  cJSON *order = cJSON_Parse(gateway.body);
  double attempt = cJSON_GetNumberValue(cJSON_GetObjectItem(order, "attempt"));
  cJSON_Delete(order);

  FILE *output = tmpfile();
  if (!output) {
    cJSON *failure = about(attempt);
    cJSON_AddStringToObject(failure, "message", "can't make a temporary file");
    return report(&gateway, task.job, FAILED, failure);
  }
  error = compute(task, attempt, output);
  fclose(output);
  return error;
}

int main(int argc, char **argv) {
  if (argc != 2 || !read_key(&gateway, argv[1])) {
    fputs("worker: can't read the key file: write: worker KEY-FILE\n", stderr);
    return 1;
  }
  for (;;) {
    int error = connect_to_gateway(&gateway);
    while (!error || error == CANCELLED) error = work();
    fprintf(stderr, "worker: %s\n", gateway.reason);
    if (error < FIRST_RETRYABLE) return 1;
    sleep(1);
  }
}
