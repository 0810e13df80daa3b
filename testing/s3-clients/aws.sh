#!/usr/bin/env bash
# The AWS CLI: the s3 commands, a presigned link, and versions.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

# at ENDPOINT ARGUMENT…
at() {
  aws --endpoint-url "$1" --output text "${@:2}"
}

at "$ENDPOINT_1" s3 mb s3://aws
at "$ENDPOINT_1" s3 sync --no-progress "$TREE" s3://aws/first
equal "$(at "$ENDPOINT_2" s3 sync --no-progress "$TREE" s3://aws/first)" ''
at "$ENDPOINT_2" s3 mv --no-progress --recursive s3://aws/first s3://aws/second
at "$ENDPOINT_3" s3 sync --no-progress s3://aws/second back
curl -fsS "$(at "$ENDPOINT_1" s3 presign s3://aws/second/large)" | cmp - "$TREE/large"
at "$ENDPOINT_2" s3 rm --recursive s3://aws
at "$ENDPOINT_3" s3api put-bucket-versioning --bucket aws --versioning-configuration Status=Enabled
at "$ENDPOINT_1" s3 cp - s3://aws/piped < <(cat "$TREE/large")
at "$ENDPOINT_2" s3 rm s3://aws/piped
version=$(at "$ENDPOINT_3" s3api list-object-versions --bucket aws --query 'Versions[].VersionId')
at "$ENDPOINT_1" s3api get-object --bucket aws --key piped --version-id "$version" piped
cmp piped "$TREE/large"
refused BucketNotEmpty at "$ENDPOINT_2" s3 rb s3://aws
