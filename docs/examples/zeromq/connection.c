#include "connection.h"

#include <inttypes.h>
#include <string.h>
#include <zmq.h>

enum { CONNECT_SECONDS = 3, CONNECT_TRIES = 20, SILENT_SECONDS = 30, KEY_CHARS = 40 };

/* The file whose pieces the gateway sends or asks for while a request is under way. */
struct transfer {
  FILE *file;
  piece_taker *take; /* NULL when the file is stored */
  uint64_t length, sent;
};

static const char *text(const cJSON *object, const char *name) {
  const char *value = cJSON_GetStringValue(cJSON_GetObjectItem(object, name));
  return value ? value : "";
}

bool read_key(struct connection *c, const char *path) {
  FILE *file = fopen(path, "r");
  if (!file) return false;
  c->key = cJSON_ParseWithLength(c->body, fread(c->body, 1, PIECE_BYTES, file));
  fclose(file);
  return sscanf(text(c->key, "id"), "%16" SCNx64 "%16" SCNx64, &c->id.upper, &c->id.lower) == 2 &&
         cJSON_GetArraySize(cJSON_GetObjectItem(c->key, "gateways")) > 0;
}

static void begin_header(const struct connection *c, union header *header, uint8_t type, size_t length) {
  memset(header, 0, sizeof *header);
  header->generic.message_type = type;
  header->generic.node = c->id;
  header->generic.header_length = length;
}

/* A request has no correlation id. Its sequence number serves as its id. */
static bool send_message(struct connection *c, const union header *header, uint64_t correlation_id,
                         const void *body, size_t body_bytes) {
  struct call call = {.correlation_id = correlation_id, .version = 1, .session = 1, .sequence = ++c->sequence};
  call.request_id = correlation_id ? 0 : call.sequence;
  return zmq_send(c->socket, header, header->generic.header_length, ZMQ_SNDMORE | ZMQ_DONTWAIT) >= 0 &&
         zmq_send(c->socket, &call, sizeof call, ZMQ_SNDMORE | ZMQ_DONTWAIT) >= 0 &&
         zmq_send(c->socket, body, body_bytes, ZMQ_DONTWAIT) >= 0;
}

static bool send_empty(struct connection *c, uint8_t type, uint64_t correlation_id) {
  union header header;
  begin_header(c, &header, type, sizeof header.generic);
  return send_message(c, &header, correlation_id, "", 0);
}

/* Waits for any message, and asks for a sign of life after each silent second. */
static bool receive(struct connection *c, int seconds) {
  while (zmq_recv(c->socket, &c->header, sizeof c->header, 0) < 0) {
    if (--seconds == 0 || !send_empty(c, ALIVE, 0)) return false;
  }
  if (zmq_recv(c->socket, &c->call, sizeof c->call, 0) != sizeof c->call) return false;
  int bytes = zmq_recv(c->socket, c->body, PIECE_BYTES, 0);
  if (bytes < 0 || bytes > PIECE_BYTES) return false;
  c->body_bytes = (size_t)bytes;
  c->body[bytes] = '\0';
  return true;
}

static int fail(struct connection *c, int code, const char *reason) {
  c->reason = reason;
  return code;
}

static int lost(struct connection *c) {
  return fail(c, UNAVAILABLE, "no gateway answers: check that one runs, and that the key is valid");
}

static int take_piece(struct connection *c, struct transfer *transfer) {
  if (!transfer->take(c->body, c->body_bytes, transfer->file)) return fail(c, IO_ERROR, "can't write the file");
  return send_empty(c, DONE, c->call.request_id) ? 0 : lost(c);
}

static int give_piece(struct connection *c, struct transfer *transfer) {
  uint64_t left = transfer->length - transfer->sent;
  size_t bytes = left < PIECE_BYTES ? left : PIECE_BYTES;
  if (fread(c->body, 1, bytes, transfer->file) != bytes) return fail(c, IO_ERROR, "can't read the file");
  transfer->sent += bytes;

  union header header;
  begin_header(c, &header, FILE_RESPONSE, sizeof header.file_response);
  header.file_response.file = c->header.file_request.file;
  header.file_response.file_length = transfer->length;
  return send_message(c, &header, c->call.request_id, c->body, bytes) ? 0 : lost(c);
}

/* Serves the gateway's requests until the answer to the last message comes. */
static int await_answer(struct connection *c, struct transfer *transfer, int silent_seconds) {
  uint64_t request_id = c->sequence;
  do {
    if (!receive(c, silent_seconds)) return lost(c);
    if (c->call.request_id && transfer) {
      int error = transfer->take ? take_piece(c, transfer) : give_piece(c, transfer);
      if (error) return error;
    }
  } while (c->call.correlation_id != request_id);

  if (c->header.generic.message_type != ERROR) return 0;
  int32_t code;
  memcpy(&code, c->body, sizeof code);
  return fail(c, code, c->body + sizeof code);
}

static int ask(struct connection *c, const union header *header, cJSON *body, struct transfer *transfer) {
  char *json = cJSON_PrintUnformatted(body);
  bool sent = json && send_message(c, header, 0, json, strlen(json));
  cJSON_free(json);
  cJSON_Delete(body);
  return sent ? await_answer(c, transfer, SILENT_SECONDS) : lost(c);
}

static bool set_number(void *socket, int option, int value) {
  return zmq_setsockopt(socket, option, &value, sizeof value) == 0;
}

static bool set_key(void *socket, int option, const char *key) {
  return strlen(key) == KEY_CHARS && zmq_setsockopt(socket, option, key, KEY_CHARS + 1) == 0;
}

static bool open_socket(struct connection *c, const cJSON *gateway) {
  if (!c->context) c->context = zmq_ctx_new();
  if (c->socket) zmq_close(c->socket);
  void *socket = c->socket = zmq_socket(c->context, ZMQ_DEALER);
  const char *address = text(gateway, "address");
  c->sequence = 0;
  return set_number(socket, ZMQ_RCVHWM, 0) && set_number(socket, ZMQ_SNDHWM, 0) &&
         set_number(socket, ZMQ_RECONNECT_IVL, -1) && set_number(socket, ZMQ_LINGER, 0) &&
         set_number(socket, ZMQ_RCVTIMEO, 1000) && set_number(socket, ZMQ_IPV6, strchr(address, '[') != NULL) &&
         set_key(socket, ZMQ_CURVE_SERVERKEY, text(gateway, "publicKey")) &&
         set_key(socket, ZMQ_CURVE_PUBLICKEY, text(c->key, "publicKey")) &&
         set_key(socket, ZMQ_CURVE_SECRETKEY, text(c->key, "secretKey")) && zmq_connect(socket, address) == 0;
}

int connect_to_gateway(struct connection *c) {
  const cJSON *gateways = cJSON_GetObjectItem(c->key, "gateways");
  for (int i = 0; i < CONNECT_TRIES; i++) {
    if (i > 0) zmq_sleep(1);
    if (open_socket(c, cJSON_GetArrayItem(gateways, i % cJSON_GetArraySize(gateways))) &&
        send_empty(c, ALIVE, 0) && await_answer(c, NULL, CONNECT_SECONDS) == 0) {
      return 0;
    }
  }
  return lost(c);
}

static int request_file(struct connection *c, struct uuid file, const char *kind, cJSON *what,
                        struct transfer transfer) {
  union header header;
  begin_header(c, &header, FILE_REQUEST, sizeof header.file_request);
  header.file_request.file = file;
  cJSON *body = cJSON_CreateObject();
  cJSON_AddNumberToObject(body, "credit", CREDIT);
  cJSON_AddItemToObject(body, kind, what);
  return ask(c, &header, body, &transfer);
}

int fetch(struct connection *c, struct uuid file, const char *kind, cJSON *what, piece_taker *take, FILE *sink) {
  return request_file(c, file, kind, what, (struct transfer){.file = sink, .take = take});
}

int store(struct connection *c, struct uuid file, const char *kind, cJSON *what, FILE *source, uint64_t length) {
  cJSON_AddNumberToObject(what, "length", (double)length);
  return request_file(c, file, kind, what, (struct transfer){.file = source, .length = length});
}

int report(struct connection *c, struct uuid job, uint8_t state, cJSON *body) {
  union header header;
  begin_header(c, &header, WORKER_STATUS, sizeof header.worker_status);
  header.worker_status.job = job;
  header.worker_status.state = state;
  return ask(c, &header, body, NULL);
}
