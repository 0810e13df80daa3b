"""A connection to a Millrace gateway, as docs/design/protocol.md describes it."""

import itertools
import json
import struct
import time
from typing import NamedTuple

import zmq

ERROR, DONE, ALIVE = 1, 2, 3
WORKER_REQUEST, WORKER_STATUS, FILE_REQUEST, FILE_RESPONSE = 32, 33, 34, 35
CANCELLED, FIRST_RETRYABLE, UNAVAILABLE = 1034, 2000, 2001

PIECE_BYTES = 256 * 1024
CREDIT = 4
NO_UUID = bytes(16)
GENERIC = struct.Struct("<B7x16sQ")
CALL = struct.Struct("<QQIHHQQ")

CONNECT_SECONDS, CONNECT_TRIES, SILENT_SECONDS = 3, 20, 30
LOST = "no gateway answers: check that one runs, and that the key is valid"


class Failure(Exception):
    """An ERROR of the gateway, or UNAVAILABLE when the gateway is gone."""

    def __init__(self, code, reason):
        super().__init__(reason)
        self.code = code


class Message(NamedTuple):
    type: int
    fields: bytes = b""  # what follows generic_message in the header
    body: bytes = b""


class Connection:
    def __init__(self, key_file):
        """Tries the gateways in turn for about a minute."""
        with open(key_file, encoding="utf-8") as file:
            key = json.load(file)
        self._id = struct.pack("<QQ", int(key["id"][:16], 16), int(key["id"][16:], 16))
        for gateway in itertools.islice(itertools.cycle(key["gateways"]), CONNECT_TRIES):
            self._socket = _open_socket(key, gateway)
            self._sequence = 0
            try:
                self._ask(Message(ALIVE), silent_seconds=CONNECT_SECONDS)
                return
            except Failure:
                self._socket.close()
                time.sleep(1)
        raise Failure(UNAVAILABLE, LOST)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._socket.close()

    def fetch(self, uuid, kind, what, take):
        """Calls take with each piece, and returns the receipt. kind is "fetch" or "input"."""

        def serve(request):
            take(request.body)
            return Message(DONE)

        return self._transfer(uuid, {kind: what}, serve)

    def store(self, uuid, kind, what, source):
        """Sends all of a seekable file, and returns the receipt. kind is "store" or "output"."""
        length = source.seek(0, 2)
        source.seek(0)

        def serve(request):
            return Message(FILE_RESPONSE, request.fields + struct.pack("<Q", length), source.read(PIECE_BYTES))

        return self._transfer(uuid, {kind: {**what, "length": length}}, serve)

    def report(self, job, state, body):
        """Sends a worker_status, and returns the message that answers it."""
        return self._ask(Message(WORKER_STATUS, struct.pack("<16sB7x", job, state), json.dumps(body).encode()))

    def _transfer(self, uuid, body, serve):
        request = Message(FILE_REQUEST, uuid, json.dumps({"credit": CREDIT, **body}).encode())
        return json.loads(self._ask(request, serve).body)

    def _ask(self, request, serve=None, silent_seconds=SILENT_SECONDS):
        """Lets serve answer the gateway's requests until the answer to this one comes."""
        own_id = self._send(request)
        while True:
            message, request_id, correlation_id = self._receive(silent_seconds)
            if request_id:
                self._send(serve(message), request_id)
            elif correlation_id == own_id and message.type == ERROR:
                raise Failure(int.from_bytes(message.body[:4], "little"), message.body[4:].decode())
            elif correlation_id == own_id:
                return message

    def _send(self, message, correlation_id=0):
        """A request has no correlation id. Its sequence number serves as its id."""
        self._sequence += 1
        request_id = 0 if correlation_id else self._sequence
        header = GENERIC.pack(message.type, self._id, GENERIC.size + len(message.fields)) + message.fields
        remaining_ms, version, flags, session = 0, 1, 0, 1
        call = CALL.pack(request_id, correlation_id, remaining_ms, version, flags, session, self._sequence)
        try:
            self._socket.send_multipart([header, call, message.body], zmq.DONTWAIT)
        except zmq.Again as closed:
            raise Failure(UNAVAILABLE, LOST) from closed
        return request_id

    def _receive(self, seconds):
        """Waits for any message, and asks for a sign of life after each silent second."""
        for _ in range(seconds):
            if self._socket.poll(1000):
                header, call, body = self._socket.recv_multipart()
                return Message(header[0], header[GENERIC.size :], body), *CALL.unpack(call)[:2]
            self._send(Message(ALIVE))
        raise Failure(UNAVAILABLE, LOST)


def _open_socket(key, gateway):
    socket = zmq.Context.instance().socket(zmq.DEALER)
    socket.rcvhwm = socket.sndhwm = socket.linger = 0
    socket.reconnect_ivl = -1
    socket.ipv6 = "[" in gateway["address"]
    socket.curve_serverkey = gateway["publicKey"].encode()
    socket.curve_publickey = key["publicKey"].encode()
    socket.curve_secretkey = key["secretKey"].encode()
    socket.connect(gateway["address"])
    return socket
