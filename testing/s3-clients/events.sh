#!/usr/bin/env bash
# Notifications with the AWS CLI and mc, and mc watch. The store must have the target `lims`.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

export MC_UPDATE=off MC_DISABLE_PAGER=true
arn=arn:minio:sqs::lims:webhook

mc alias set store "$AWS_ENDPOINT_URL" "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY"
mc mb store/ward
mc event add store/ward "$arn" --suffix .txt
mc event ls store/ward | grep "$arn.*ObjectCreated.*txt"
mc event rm store/ward "$arn" --event put,delete,get --suffix .txt
equal "$(mc event ls store/ward)" ''

aws s3api put-bucket-notification-configuration --bucket ward --notification-configuration '{
  "QueueConfigurations": [{"Id": "arrivals", "QueueArn": "'$arn'", "Events": ["s3:ObjectCreated:*", "s3:ObjectRemoved:*"],
    "Filter": {"Key": {"FilterRules": [{"Name": "prefix", "Value": "in/"}]}}}]}'
equal "$(aws s3api get-bucket-notification-configuration --bucket ward --query 'QueueConfigurations[0].Id' --output text)" arrivals

echo text > file
timeout 300 mc watch store/ward > watched &
watcher=$!
trap 'kill "$watcher"' EXIT
until grep -q probe watched; do
  kill -0 "$watcher"
  mc cp --quiet file store/ward/probe
done
mc cp --quiet file 'store/ward/in/a b.csv'
mc cp --quiet 'store/ward/in/a b.csv' store/ward/in/copy.csv
mc rm 'store/ward/in/a b.csv'
until grep 'ObjectRemoved.*in/a b.csv' watched; do
  kill -0 "$watcher"
  sleep 0.2
done
grep 'ObjectCreated:Copy.*in/copy.csv' watched
