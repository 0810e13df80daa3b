/* Fetches a file to standard output, or stores the file that is standard input. */
#include <string.h>
#include <sys/stat.h>

#include "connection.h"

static struct connection gateway;

static bool write_piece(char *piece, size_t bytes, FILE *sink) {
  return fwrite(piece, 1, bytes, sink) == bytes && fflush(sink) == 0;
}

static int fail(const char *reason) {
  fprintf(stderr, "client: %s\n", reason);
  return 1;
}

int main(int argc, char **argv) {
  if (argc != 5 || (strcmp(argv[2], "fetch") != 0 && strcmp(argv[2], "store") != 0)) {
    return fail("write: client KEY-FILE fetch|store BUCKET KEY");
  }
  bool stores = strcmp(argv[2], "store") == 0;
  struct stat source;
  if (stores && (fstat(fileno(stdin), &source) != 0 || !S_ISREG(source.st_mode))) {
    return fail("standard input must be a file, because its length is sent first");
  }
  if (!read_key(&gateway, argv[1])) return fail("can't read the key file");
  if (connect_to_gateway(&gateway)) return fail(gateway.reason);

  cJSON *name = cJSON_CreateObject();
  cJSON_AddStringToObject(name, "bucket", argv[3]);
  cJSON_AddStringToObject(name, "key", argv[4]);
  struct uuid current = {0, 0};
  int error = stores ? store(&gateway, current, "store", name, stdin, (uint64_t)source.st_size)
                     : fetch(&gateway, current, "fetch", name, write_piece, stdout);
  if (error) return fail(gateway.reason);
  if (stores) puts(gateway.body);
  return 0;
}
