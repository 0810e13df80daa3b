#!/usr/bin/env bash
# s3cmd: sync in both directions, with parts, a copy, a signed link and removals.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

# at ENDPOINT ARGUMENT…
at() {
  local host=${1#http://}
  s3cmd --host="$host" --host-bucket="$host" --no-ssl --region="$AWS_REGION" --stop-on-error \
    --multipart-chunk-size-mb=5 "${@:2}"
}

at "$ENDPOINT_1" mb s3://s3cmd
at "$ENDPOINT_1" sync "$TREE/" s3://s3cmd/tree/
equal "$(at "$ENDPOINT_2" sync "$TREE/" s3://s3cmd/tree/)" ''
at "$ENDPOINT_2" cp s3://s3cmd/tree/large s3://s3cmd/copy
at "$ENDPOINT_3" info s3://s3cmd/copy | grep -F "$(md5sum < "$TREE/large" | cut -c 1-32)"
curl -fsS "$(at "$ENDPOINT_3" signurl s3://s3cmd/copy +600)" | cmp - "$TREE/large"
mkdir back
at "$ENDPOINT_3" sync s3://s3cmd/tree/ back/
at "$ENDPOINT_1" rb --recursive s3://s3cmd
refused NoSuchBucket at "$ENDPOINT_2" ls s3://s3cmd
