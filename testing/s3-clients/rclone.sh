#!/usr/bin/env bash
# rclone: sync in both directions, with parts, copies on the server, changed times and removals.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

for number in 1 2 3; do
  endpoint=ENDPOINT_$number
  cat << END
[g$number]
type = s3
provider = Other
env_auth = true
region = $AWS_REGION
endpoint = ${!endpoint}
upload_cutoff = 5M
chunk_size = 5M
END
done > rclone.conf
# A repeated request would hide a wrong answer.
export RCLONE_CONFIG=$PWD/rclone.conf RCLONE_RETRIES=1 RCLONE_LOW_LEVEL_RETRIES=1

cp -a "$TREE" tree
echo surplus > tree/surplus
rclone mkdir g1:rclone
rclone sync tree g1:rclone/first
rm tree/surplus
touch -d '2020-02-03 04:05:06' tree/large
rclone sync tree g2:rclone/first
rclone check tree g3:rclone/first
rclone move g3:rclone/first g3:rclone/second
equal "$(rclone lsf g1:rclone)" second/
rclone sync g1:rclone/second back --multi-thread-cutoff 4M
equal "$(stat -c %Y back/large)" "$(stat -c %Y tree/large)"
rclone purge g2:rclone
refused 'directory not found' rclone lsf g3:rclone
