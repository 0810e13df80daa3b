#!/usr/bin/env bash
# The AWS SDK for JavaScript. The story is in javascript/story.mjs.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

cp "$STORIES/javascript/story.mjs" .
ln -s "$NODE_MODULES" node_modules
node story.mjs
