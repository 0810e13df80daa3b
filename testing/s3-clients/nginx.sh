#!/usr/bin/env bash
# nginx.sh PORT: puts nginx before AWS_ENDPOINT_URL, with its defaults and then with the block in operations.md.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

proxy=127.0.0.1:$1
head -c 9M /dev/zero > large

# start_nginx SETTINGS_OF_THE_SERVER
start_nginx() {
  cat > nginx.conf << END
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  $(printf '%s_temp_path temp;' client_body proxy fastcgi uwsgi scgi)
  server { listen $proxy; $1 }
}
END
  /usr/sbin/nginx -p "$PWD" -c nginx.conf -e stderr &
  nginx=$!
  trap 'kill "$nginx"' EXIT
  curl -fs --retry 60 --retry-delay 1 --retry-connrefused "$proxy/minio/health/live"
}

refusals_arrive() {
  for _ in {1..30}; do
    equal "$(curl -s -o /dev/null -w '%{http_code}' -T large "$proxy/anna/refused")" 403
  done
}

signed() {
  curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "$@"
}

start_nginx "client_max_body_size 0; location / { proxy_pass $AWS_ENDPOINT_URL; }"
refusals_arrive
kill "$nginx"
wait "$nginx"

start_nginx "$(sed -n "/^...nginx$/,/^}/{/nginx$/d; s|http://127.0.0.1:9001|$AWS_ENDPOINT_URL|; p}" "$STORIES/../../docs/operations.md")"
refusals_arrive
signed -T large -H 'x-amz-meta-bed_number: 3' -H 'x-amz-meta-file.kind: ecg' "$proxy/anna/proxied"
signed -D headers "$proxy/anna/proxied" | cmp - large
grep 'x-amz-meta-bed_number: 3' headers
grep 'x-amz-meta-file.kind: ecg' headers
