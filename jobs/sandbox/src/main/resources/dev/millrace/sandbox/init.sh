# shellcheck shell=sh
# The first process of a sandbox that is used for several runs. ReusableSandbox writes this text to the
# shell's standard input, and then one command for each run. The descriptors 3, 4 and 5 are the reading ends
# of the pipes that the runs have as their standard streams.

exec 2> /dev/null

# What follows signals process -1 and empties /tmp, which is safe only inside the namespaces.
[ $$ = 1 ] || exit 97

# run COMMAND…: replaces a subshell by the program, which gets no other descriptor than its streams.
run() {
  exec "$@" < /proc/self/fd/3 > /proc/self/fd/4 2> /proc/self/fd/5 3<&- 4<&- 5<&-
}

# finish STATUS: removes the files of a run, and prints its status. When the run has left a process or an
# object of System V, the sandbox ends with that status instead.
finish() {
  ! kill -s 0 -- -1 || exit "$1"
  for kind in shm sem msg; do
    ! { read -r _ && read -r _; } < "/proc/sysvipc/$kind" || exit "$1"
  done
  if has_files; then
    find /tmp /dev/shm /dev/mqueue -mindepth 1 ! -path /tmp/out -delete < /dev/null
  fi
  echo "$1"
}

has_files() {
  for file in /tmp/* /tmp/.[!.]* /tmp/out/* /dev/shm/*; do
    [ "$file" = /tmp/out ] || [ ! -e "$file" ] || return 0
  done
  return 1
}

echo ready
