# shellcheck shell=sh disable=SC2034,SC2154,SC3013,SC3067
# What the launcher uses in a package, in place of find-jdk.sh and build.sh. Needs `root`. Its functions
# need the variables of jvm.sh.
#
# The package's folder may be read-only, and an AOT cache fits only jars with the times that it has seen. So
# each user keeps the caches for each unpacked package in a folder of their own.

program=$root
jdk=$root/runtime
jdk_version=runtime

case ${XDG_CACHE_HOME:-} in
  /*) built=$XDG_CACHE_HOME ;;
  *) built=${HOME:-/dev/null}/.cache ;;
esac
# The name is short, because the training opens a socket below it.
place=$(
  cksum << END
$root
END
)
built=$built/millrace/${place%% *}

# True when the cache folder, or the nearest folder above it that exists, belongs to this user. A cache is
# code, so root must neither load nor write that of another user.
is_own_cache() {
  nearest=$built
  until [ -z "$nearest" ] || [ -e "$nearest" ]; do
    nearest=${nearest%/*}
  done
  [ -O "$nearest/" ]
}

if ! is_own_cache || ! { [ -d "$built" ] || (umask 077 && mkdir -p "$built") 2> /dev/null; }; then
  built=/dev/null/none # can't exist
fi
. "$root/deploy/aot.sh"

# True when the caches were made for these jars. The stamp has their time.
caches_match_jars() {
  jar=$program/lib/millrace-node.jar
  [ -e "$built/stamp" ] && [ ! "$jar" -nt "$built/stamp" ] && [ ! "$jar" -ot "$built/stamp" ]
}

reset_caches() {
  rm -rf "$built/aot" && touch -r "$program/lib/millrace-node.jar" "$built/stamp"
}
