#!/usr/bin/env bash
# restic: two backups, a check of all data, a prune and a restore, at changing gateways.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

export RESTIC_PASSWORD=story

# at ENDPOINT ARGUMENT…
at() {
  restic --no-cache --repo "s3:$1/restic/repository" "${@:2}"
}

mkdir gone
head -c 300000 /dev/urandom > gone/file
at "$ENDPOINT_1" init
at "$ENDPOINT_2" backup --host story gone
(cd "$TREE" && at "$ENDPOINT_3" backup --host story .)
at "$ENDPOINT_1" forget --group-by host --keep-last 1 --prune
at "$ENDPOINT_2" check --read-data
at "$ENDPOINT_3" restore latest --target back
