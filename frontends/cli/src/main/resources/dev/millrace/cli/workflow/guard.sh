#!/bin/sh
# Cleans up when `millrace workflow` ends, even by `kill -9`. Standard input closes at that moment.
#
#   guard.sh FOLDER [COMMAND THAT CANCELS JOBS…]

trap '' HUP INT TERM
read -r _
folder=$1.ended
mv -- "$1" "$folder" || exit
shift

# Without its mount, the engine can't save anything.
[ ! -s "$folder/engine" ] || kill -KILL "$(cat "$folder/engine")"
for pipe in "$folder"/calls/*.out "$folder"/calls/*.err; do
  [ ! -p "$pipe" ] || true <> "$pipe" # wakes a stand-in that is waiting to open it
done
running=$(ls "$folder/jobs")
rm -rf -- "$folder"
# shellcheck disable=SC2086 # one job ID in each word
[ -z "$running" ] || [ $# = 0 ] || exec "$@" $running
