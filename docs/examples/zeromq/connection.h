/* A connection to a Millrace gateway, as docs/design/protocol.md describes it. For little-endian machines. */
#ifndef CONNECTION_H
#define CONNECTION_H

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum { ERROR = 1, DONE = 2, ALIVE = 3, WORKER_REQUEST = 32, WORKER_STATUS, FILE_REQUEST, FILE_RESPONSE };
enum { PIECE_BYTES = 256 * 1024, CREDIT = 4 };

/* Error codes. The connection reports UNAVAILABLE itself when the gateway is gone. */
enum { CANCELLED = 1034, FIRST_RETRYABLE = 2000, UNAVAILABLE = 2001, IO_ERROR = 5001 };

struct uuid { uint64_t upper, lower; };

struct generic_message { uint8_t message_type; struct uuid node; uint64_t header_length; };
struct worker_request { struct generic_message header; struct uuid job; uint64_t program_length, num_input_files; };
struct worker_status { struct generic_message header; struct uuid job; uint8_t state; };
struct file_request { struct generic_message header; struct uuid file; };
struct file_response { struct generic_message header; struct uuid file; uint64_t file_length; };

struct call {
  uint64_t request_id, correlation_id;
  uint32_t remaining_ms;
  uint16_t version, flags;
  uint64_t session, sequence;
};

_Static_assert(sizeof(struct generic_message) == 32, "generic_message");
_Static_assert(sizeof(struct worker_request) == 64, "worker_request");
_Static_assert(sizeof(struct worker_status) == 56, "worker_status");
_Static_assert(sizeof(struct file_request) == 48, "file_request");
_Static_assert(sizeof(struct file_response) == 56, "file_response");
_Static_assert(sizeof(struct call) == 40, "call");

union header {
  struct generic_message generic;
  struct worker_request worker_request;
  struct worker_status worker_status;
  struct file_request file_request;
  struct file_response file_response;
};

/* Too large for a small stack: make it static. */
struct connection {
  cJSON *key;
  struct uuid id;
  void *context, *socket;
  uint64_t sequence;

  /* The last message that came. A zero follows its body. */
  union header header;
  struct call call;
  size_t body_bytes;
  char body[PIECE_BYTES + 1];

  /* Why the last call failed. */
  const char *reason;
};

/* Takes a piece of a file, and may change it. Returns false when it fails. */
typedef bool piece_taker(char *piece, size_t bytes, FILE *sink);

/* Reads what `millrace clients add` printed. */
bool read_key(struct connection *c, const char *path);

/* The functions below return 0 or an error code, and free the JSON that they are given. After 0 the
 * answer is the connection's last message. */

/* Ends the last connection, and tries the gateways in turn for about a minute. */
int connect_to_gateway(struct connection *c);

/* `kind` is "fetch" or "input", and `what` has its fields. */
int fetch(struct connection *c, struct uuid file, const char *kind, cJSON *what, piece_taker *take, FILE *sink);

/* `kind` is "store" or "output". Sends `length` bytes of `source`. */
int store(struct connection *c, struct uuid file, const char *kind, cJSON *what, FILE *source, uint64_t length);

/* Sends a worker_status. */
int report(struct connection *c, struct uuid job, uint8_t state, cJSON *body);

#endif
