# shellcheck shell=bash
# What all stories share. S3ClientsTest runs each in an empty folder, with these variables:
#
#   ENDPOINT_1 to ENDPOINT_3   the S3 endpoints of three gateways of one cluster
#   AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION
#   TREE                       a folder of files. TREE/large needs three parts of 5 MiB
#   STORIES                    this folder
#
# A story stores TREE, and downloads it into ./back. The test compares the two.

set -euxo pipefail

# equal FOUND EXPECTED
equal() {
  [[ $1 == "$2" ]]
}

# refused TEXT COMMAND…: the command fails, and says the text.
refused() {
  local text=$1 said
  shift
  if said=$("$@" 2>&1); then
    return 1
  fi
  [[ $said == *"$text"* ]]
}
