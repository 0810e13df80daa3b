#!/usr/bin/env bash
# MinIO's mc: mirror in both directions, versions, tags and links.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

export MC_UPDATE=off MC_DISABLE_PAGER=true MC_UPLOAD_MULTIPART_SIZE=5MiB

for number in 1 2 3; do
  endpoint=ENDPOINT_$number
  mc alias set "g$number" "${!endpoint}" "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY"
  timeout 120 mc ready "g$number"
done

mc mb g1/minio-client
mc version enable g2/minio-client
mc mirror --quiet "$TREE" g1/minio-client/tree
equal "$(mc diff "$TREE" g2/minio-client/tree)" ''
mc mirror --quiet g3/minio-client/tree back
mc cp --quiet --attr colour=red g2/minio-client/tree/large g2/minio-client/copy
mc stat g3/minio-client/copy | grep -i 'colour *: red'
mc tag set g1/minio-client/copy 'kind=a b'
mc tag list g2/minio-client/copy | grep 'kind *: a b'
equal "$(mc find g1/minio-client --tags 'kind=a b')" g1/minio-client/copy
echo newer | mc pipe --quiet g3/minio-client/copy
equal "$(mc cat g1/minio-client/copy)" newer
mc undo g2/minio-client/copy
curl -fsS "$(mc share download g3/minio-client/copy | sed -n 's/^Share: //p')" | cmp - "$TREE/large"
mc anonymous set download g1/minio-client/tree
curl -fsS "$ENDPOINT_1/minio-client/tree/large" | cmp - "$TREE/large"
mc rb --force g2/minio-client
refused 'does not exist' mc ls g3/minio-client
