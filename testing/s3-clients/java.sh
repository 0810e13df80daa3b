#!/usr/bin/env bash
# The AWS SDK for Java. CLASSPATH has the libraries of java/pom.xml.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

java -XX:TieredStopAtLevel=1 "$STORIES/java/src/test/java/dev/millrace/story/SdkStory.java"
