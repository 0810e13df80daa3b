#!/usr/bin/env bash
# boto3. The story is in boto3_story.py.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

python "$STORIES/boto3_story.py"
