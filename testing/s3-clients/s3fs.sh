#!/usr/bin/env bash
# s3fs: files are written, changed and renamed in one mount, and read in a mount of another gateway.

# shellcheck source=testing/s3-clients/story.sh
. "$STORIES/story.sh"

mounts=()
finish() {
  for folder in "${mounts[@]}"; do
    fusermount3 -uz "$folder" || true
  done
}
trap finish EXIT

# attach ENDPOINT FOLDER
attach() {
  mkdir "$2"
  s3fs s3fs "$2" -f -o "url=$1,endpoint=$AWS_REGION,use_path_request_style,multipart_size=5" &
  mounts+=("$2")
  until mountpoint -q "$2"; do
    kill -0 $!
    sleep 0.1
  done
}

s3cmd --host="${ENDPOINT_3#http://}" --host-bucket="${ENDPOINT_3#http://}" --no-ssl mb s3://s3fs
attach "$ENDPOINT_1" one
cp -r "$TREE" one/first
mv one/first one/second
cp "$TREE/large" changed
cp "$TREE/large" one/changed
for file in changed one/changed; do
  echo middle | dd of="$file" bs=1 seek=6000000 conv=notrunc status=none
  echo end >> "$file"
  chmod 640 "$file"
done
ln -s changed one/link

attach "$ENDPOINT_2" two
cmp changed two/link
equal "$(stat -c %a two/changed)" 640
cp -r two/second back
rm -r two/second two/link
equal "$(ls two)" changed
