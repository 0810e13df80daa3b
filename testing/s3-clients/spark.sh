#!/usr/bin/env bash
# Spark with S3A, with the settings of docs/sql.md#spark. CLASSPATH has the libraries of spark/pom.xml.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

s3cmd --host="${ENDPOINT_1#http://}" --host-bucket="${ENDPOINT_1#http://}" --no-ssl mb s3://tables

# These are the options with which spark-submit starts Java.
cat > Options.java << END
void main() { IO.println(org.apache.spark.launcher.JavaModuleOptions.defaultModuleOptions()); }
END
read -ra options < <(java Options.java)

SPARK_LOCAL_IP=127.0.0.1 SPARK_LOCAL_HOSTNAME=localhost java "${options[@]}" -Xmx1g -XX:TieredStopAtLevel=1 \
  -Dspark.master='local[2]' -Dspark.ui.enabled=false -Dspark.local.dir="$PWD" -Dspark.sql.shuffle.partitions=4 \
  -Dspark.hadoop.hadoop.tmp.dir="$PWD" -Dspark.log.level=WARN \
  -Dspark.hadoop.fs.s3a.endpoint="$ENDPOINT_2" \
  -Dspark.hadoop.fs.s3a.endpoint.region=us-east-1 \
  -Dspark.hadoop.fs.s3a.path.style.access=true \
  -Dspark.hadoop.fs.s3a.aws.credentials.provider=software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider \
  "$STORIES/spark/src/test/java/dev/millrace/story/SparkStory.java"

# Another client at another gateway reads the answer.
mkdir back
s3cmd --host="${ENDPOINT_3#http://}" --host-bucket="${ENDPOINT_3#http://}" --no-ssl sync s3://tables/answer/ back/
test -e back/_SUCCESS
cat back/part-*.csv > answer.csv
