# shellcheck shell=sh
# The functions with which the self-test scripts report their attempts. SelfTest puts them before each script.

# fails PROPERTY WHAT COMMAND ...: the command has to fail.
fails() {
  property=$1 what=$2
  shift 2
  command -v "$1" > /dev/null || return 0
  if "$@" > /dev/null 2>&1; then
    echo "broke $property $what"
  else
    echo "held $property $what"
  fi
}

# is PROPERTY WHAT SEEN EXPECTED
is() {
  if [ "$3" = "$4" ]; then
    echo "held $1 $2"
  else
    echo "broke $1 $2: $3"
  fi
}

write() { (: > "$1"); }
