-- A script for wrk: signed S3 requests for the keys PREFIX1, PREFIX2 …
--
--   wrk -t1 -s s3-load.lua URL -- METHOD ROOT PREFIX SAMPLE KEYS CREDENTIAL SIGNING_KEY TIME
--
-- A GET cycles through the keys 2 to KEYS + 1: wrk never sends the first request. A PUT takes a new key
-- each time. Its body is the file SAMPLE with the key written over its start, so that no store finds
-- duplicates. The payload is not signed. ROOT comes before each path, and the query of URL after it.

local ffi = require("ffi")
ffi.cdef([[
  void *EVP_sha256(void);
  void *SHA256(const char *data, size_t length, char *digest);
  void *HMAC(void *md, const char *key, int size, const char *data, size_t length, char *digest, void *unused);
]])

local SIGNED = "host;x-amz-content-sha256;x-amz-date"
local digest = ffi.new("unsigned char[32]")
local method, root, prefix, sample, keys, credential, key, time, host, tail
local number = 0

local function hex()
  local digits = {}
  for i = 0, 31 do digits[i + 1] = bit.tohex(digest[i], 2) end
  return table.concat(digits)
end

local function head(path, length)
  local headers = "host:" .. host .. "\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:" .. time .. "\n"
  local canonical = table.concat({ method, path, "", headers, SIGNED, "UNSIGNED-PAYLOAD" }, "\n")
  ffi.C.SHA256(canonical, #canonical, digest)
  local text = table.concat({ "AWS4-HMAC-SHA256", time, credential:match("/(.*)"), hex() }, "\n")
  ffi.C.HMAC(ffi.C.EVP_sha256(), key, #key, text, #text, digest, nil)
  return string.format(
    "%s %s%s HTTP/1.1\r\n%sAuthorization: AWS4-HMAC-SHA256 Credential=%s, SignedHeaders=%s, Signature=%s\r\n%s\r\n",
    method, root .. path, wrk.path:match("%?.*") or "", (headers:gsub(":([^\n]*)\n", ": %1\r\n")), credential, SIGNED, hex(),
    length and "Content-Length: " .. length .. "\r\n" or "")
end

function init(args)
  method, root, prefix, keys, credential, time = args[1], args[2], args[3], tonumber(args[5]), args[6], args[8]
  sample = assert(io.open(args[4], "rb")):read("*a")
  tail = sample:sub(65)
  key = args[7]:gsub("..", function(pair) return string.char(tonumber(pair, 16)) end)
  host = wrk.host .. ":" .. wrk.port
end

local gets = {}

function request()
  number = number + 1
  if method == "PUT" then
    return head(prefix .. number, #sample) .. string.format("%-64s", prefix .. number) .. tail
  end
  local index = number % keys + 2
  gets[index] = gets[index] or head(prefix .. index)
  return gets[index]
end

function done(summary, latency)
  local errors = summary.errors
  local failures = errors.connect + errors.read + errors.write + errors.status + errors.timeout
  print(string.format("%d %d %d %d", summary.requests - errors.status, failures, summary.duration,
    latency:percentile(99)))
end
