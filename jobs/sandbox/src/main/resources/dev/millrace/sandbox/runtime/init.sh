# shellcheck shell=sh
# The first process of a sandbox that is used for several runs. ReusableSandbox writes this text to the
# shell's standard input, and then one command for each run. The descriptors 3, 4 and 5 are the reading ends
# of the pipes that the runs have as their standard streams. CommandWrapper defines _list_files, $mark and $hold.
# shellcheck disable=SC2154

exec 2> /dev/null

# What follows signals process -1 and empties /tmp, which is safe only inside the namespaces.
[ $$ = 1 ] || exit 97

# Opens the standard error of the next run as descriptor 6, for the reports of CommandWrapper.
begin() {
  exec 6> /proc/self/fd/5
}

# run COMMAND…: replaces a subshell by the program, which gets no other descriptor than its streams.
run() {
  exec "$@" < /proc/self/fd/3 > /proc/self/fd/4 2> /proc/self/fd/5 3<&- 4<&- 5<&- 6>&-
}

# settle: returns when the worker has waited for the background processes. These can open the descriptors of
# $hold, so it must not keep the streams of this shell.
settle() (
  printf '\0%s\0' "$mark" >&6
  # shellcheck disable=SC2086 # a command with its argument
  exec $hold <&3 > /dev/null 3<&- 4<&- 5<&- 6>&-
)

# finish STATUS [OK_STATUSES MAX_NAMES]: prints the status of a run, after "files" if it has left any. When it has left
# a process or an object of System V, the sandbox ends with that status instead. With all three arguments, it
# first does the steps of CommandWrapper.
finish() {
  case $2 in *" $1 "*) ! kill -s 0 -- -1 || settle ;; esac
  dirty=
  ! has_files || dirty=yes
  [ -z "$dirty" ] || [ $# = 1 ] || _list_files "$3" >&6
  exec 6>&-
  ! kill -s 0 -- -1 || exit "$1"
  for kind in shm sem msg; do
    ! { read -r _ && read -r _; } < "/proc/sysvipc/$kind" || exit "$1"
  done
  echo "${dirty:+files }$1"
}

# clean STATUS: removes the files of a run, after the worker has measured them.
clean() {
  # shellcheck disable=SC2086 # in an image, the words that start a program of the machine
  ${MILLRACE_TOOLS-}find /tmp /dev/shm /dev/mqueue -mindepth 1 ! -path /tmp/out -delete < /dev/null
  echo "$1"
}

has_files() {
  for file in /tmp/* /tmp/.[!.]* /tmp/out/* /dev/shm/*; do
    [ "$file" = /tmp/out ] || [ ! -e "$file" ] || return 0
  done
  return 1
}

echo ready
