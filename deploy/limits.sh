# shellcheck shell=sh
# Checks the limits of this shell before the JVM starts, because the JVM would end with long messages of
# its own. The launcher sources this file. It starts only one process, because every start of the command
# line runs it.
#
#   check_limits   sets `error_file`, the file that the JVM writes when it crashes, and `address_kib`, the
#                  limit of the address space if there is one. Or prints one line on standard error and
#                  returns 1

# With fewer file handles (the tables alone may open 256) or less address space, a command may fail
# halfway. The limit of processes counts all processes and threads of the user.
readonly LEAST_FILES=256
readonly LEAST_ADDRESS_KIB=4194304
readonly LEAST_PROCESSES=64
# Volumes are files of 256 MiB, and one that can't grow is taken for a broken disk.
readonly LEAST_FILE_KIB=524288

too_little() {
  printf 'millrace: %s: %s are allowed here, and at least %s are needed: raise the limit (%s)\n' \
    "$1" "$2" "$3" "$4" >&2
  return 1
}

# True when limit $1 is a number below $2.
is_below() {
  case $1 in
    '' | *[!0-9]*) return 1 ;;
  esac
  [ "$1" -lt "$2" ]
}

# check_libc FOLDER: refuses a system whose C library is musl. FOLDER holds the dynamic loaders. A glibc system
# may have musl installed as well.
check_libc() {
  set -- "$1"/ld-musl-*
  if [ -e "$1" ] && ! getconf GNU_LIBC_VERSION > /dev/null 2>&1; then
    echo "millrace: this system uses musl (as Alpine Linux does), but Millrace's native libraries need glibc:" \
      "use a distribution such as Debian, Ubuntu or RHEL, or Millrace's container image" >&2
    return 1
  fi
}

check_limits() {
  # The JVM raises its limit of files to the hard limit, so this one counts. Some shells use -u for the
  # number of processes, and others -p. A crash writes no core file.
  # shellcheck disable=SC3045
  limits=$(ulimit -H -n; ulimit -v; command ulimit -u 2> /dev/null || ulimit -p; ulimit -f)
  # shellcheck disable=SC3045
  ulimit -S -c 0 2> /dev/null || :
  # There is one limit per line.
  # shellcheck disable=SC2086
  set -- $limits
  if is_below "${1:-}" "$LEAST_FILES"; then
    too_little 'file handles' "$1" "$LEAST_FILES" "ulimit -n $LEAST_FILES"
    return
  fi
  if is_below "${2:-}" "$LEAST_ADDRESS_KIB"; then
    too_little 'address space' "$2 KiB" "$LEAST_ADDRESS_KIB" 'ulimit -v unlimited'
    return
  fi
  case ${2:-} in
    '' | *[!0-9]*) address_kib= ;;
    *) address_kib=$2 ;;
  esac
  if is_below "${3:-}" "$LEAST_PROCESSES"; then
    too_little 'processes' "$3" "$LEAST_PROCESSES" "ulimit -u $LEAST_PROCESSES"
    return
  fi
  # In blocks of 512 bytes.
  if is_below "${4:-}" $((LEAST_FILE_KIB * 2)); then
    too_little 'file size' "$(($4 / 2)) KiB" "$LEAST_FILE_KIB" 'ulimit -f unlimited'
    return
  fi
  # shellcheck disable=SC3013
  if ! [ . -ef "${PWD:-}" ]; then
    echo "millrace: working folder: it is gone, or can't be read: change to another folder" >&2
    return 1
  fi
  choose_error_file
}

# Chooses a folder other than the working folder, which is the JVM's default.
choose_error_file() {
  for error_folder in "${MILLRACE_HOME:-${HOME:-}/.millrace}/logs" /tmp; do
    if [ -d "$error_folder" ] && [ -w "$error_folder" ]; then
      error_file=$error_folder/hs_err_pid%p.log
      return
    fi
  done
  error_file=/dev/null
}
