# shellcheck shell=sh
# Builds Millrace for the launcher, when needed. Needs the variables `root` and, from find-jdk.sh and
# jvm.sh, `jdk`, `jdk_version` and `jvm_options`. It creates these files in node/target/millrace:
#
#   lib/      the jars; millrace-node.jar names the others in its manifest
#   stamp     has the time at which the build of lib/ started
#   contents  a checksum of the jars and scripts for which native/ and aot/ were made
#   native/   the libraries of RocksDB, zstd and DuckDB for this machine, from their jars
#   aot/      the JVM's caches of loaded classes, see aot.sh
#   commit    the commit of the sources; it counts only when the stamp is not newer
#   build.log the output of Maven

built=$root/node/target/millrace
program=$built
lock_file=$root/pom.xml
lock_folder=$root/node/.build-lock
. "$root/deploy/aot.sh"

# True when there is no build, or when a source, a folder of sources or a build script is newer.
is_stale() {
  [ ! -e "$built/stamp" ] ||
    [ -n "$(find "$root"/pom.xml "$root"/.mvn "$root"/deploy "$root"/*/pom.xml "$root"/*/*/pom.xml \
      "$root"/*/src/main "$root"/*/*/src/main "$root"/docs/design/backup-format.md \
      -newer "$built/stamp" 2> /dev/null)" ]
}

# True when Maven has run since the last `adopt_jars`. When the folder is not writable, Millrace runs
# without native/ and aot/.
needs_adoption() {
  [ -w "$built" ] && ! caches_match_jars
}

caches_match_jars() {
  [ "$built/commit" -nt "$built/stamp" ]
}

# In a checkout that is left to `adopt_jars`, which holds the build lock.
reset_caches() {
  return 1
}

# Maven writes the jars again at every build. When their content is the same, native/ and aot/ stay. The
# jars get their earlier time back, because the JVM compares it with the one in its cache.
adopt_jars() {
  contents=$(cksum "$built"/lib/*.jar "$root"/deploy/*.sh | cksum)
  if [ "$contents" != "$(cat "$built/contents" 2> /dev/null)" ]; then
    rm -rf "$built/aot" "$built/contents"
    take_out_libraries "$built"
    echo "$contents" > "$built/contents"
  fi
  touch -r "$built/contents" "$built"/lib/*.jar
  describe_sources > "$built/commit"
}

# Builds and prepares what is missing. Maven alone, as the tests run it, creates only lib/ and stamp.
# When several launchers start at the same time, one builds and the others wait.
build_millrace() {
  lock_build || return 1
  build_status=0
  if is_stale; then
    run_maven || build_status=1
  fi
  if [ "$build_status" -eq 0 ] && needs_adoption; then
    adopt_jars
  fi
  unlock_build
  return "$build_status"
}

# Prints the commit of the working tree, or nothing when git does not know it. A repository in a folder
# above this one does not count.
describe_sources() {
  git -C "$root" --git-dir=.git describe --always --abbrev=8 --exclude='*' --dirty=-modified 2> /dev/null || :
}

run_maven() {
  if ! command -v mvn > /dev/null; then
    echo "millrace: Maven: not found on the PATH: install version 3.10 or later from maven.apache.org to build Millrace" >&2
    return 1
  fi
  if ! mkdir -p "$built" 2> /dev/null || [ ! -w "$built" ]; then
    echo "millrace: $built: not writable: run once as the owner of this folder to build Millrace" >&2
    return 1
  fi
  if [ -d "$built/lib" ]; then
    echo "Building Millrace (its sources have changed) …" >&2
  else
    echo "Building Millrace (first use, a minute or two) …" >&2
  fi
  rm -f "$built/stamp"
  : > "$built/started"
  # In so short a build, the optimizing compiler would cost more CPU time than it saves.
  maven_opts="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m ${MAVEN_OPTS:--XX:+UseParallelGC}"
  # The status of a pipeline is that of its last command, so a failure removes a file.
  (cd "$root" && JAVA_HOME=$jdk MAVEN_OPTS=$maven_opts mvn -B -ntp -Dstyle.color=never -Dfast -Dmaven.test.skip=true \
    --threads 1C -pl node -am package || rm -f "$built/started") 2>&1 < /dev/null | tee "$built/build.log" | show_progress >&2
  if [ ! -e "$built/started" ]; then
    rm -f "$built/stamp"
    # Leave out Maven's colours and progress, and its advice for people who know Maven.
    sed -e 's/\x1b\[[0-9;]*m//g' -e '/^\[INFO\]/d' -e '/Help 1\|To see the full stack\|Re-run Maven\|^\[ERROR\] *$/d' \
      "$built/build.log" | head -n 40 >&2
    echo "millrace: build: failed: see above, the whole output is in $built/build.log" >&2
    return 1
  fi
  # A source that was edited while Maven ran is newer than the stamp, and is built next time.
  touch -r "$built/started" "$built/stamp"
}

# Reads the output of Maven, and counts the modules as they begin. On a terminal each line replaces the last.
show_progress() {
  progress_started=0
  while IFS= read -r maven_line; do
    case $maven_line in
      '[INFO] Building '*' ['*/*']')
        progress_count=${maven_line##*\[}
        progress_started=$((progress_started + 1)) # In a parallel build, Maven's own numbers are out of order.
        progress="  module $progress_started of ${progress_count#*/}"
        progress=${progress%]}
        if [ -t 1 ]; then printf '%s\033[K\r' "$progress"; else printf '%s\n' "$progress"; fi
        ;;
    esac
  done
  [ ! -t 1 ] || printf '\033[K'
}

# take_out_libraries FOLDER: puts the native libraries into FOLDER/native, where the JVM finds them.
# Otherwise each start would unpack 18 MB from the jars into the folder for temporary files, and the files
# would stay there when a process is killed.
# When there is no known library for this machine, the jars unpack their own.
take_out_libraries() {
  rm -rf "$1/native" "$1/unpacked"
  mkdir -p "$1/native" "$1/unpacked"
  case $(uname -s)-$(uname -m) in
    Linux-x86_64) library_rocks=librocksdbjni-linux64.so library_zstd=linux/amd64 ;;
    Linux-aarch64) library_rocks=librocksdbjni-linux-aarch64.so library_zstd=linux/aarch64 ;;
    Darwin-x86_64) library_rocks=librocksdbjni-osx-x86_64.jnilib library_zstd=darwin/x86_64 ;;
    Darwin-arm64) library_rocks=librocksdbjni-osx-arm64.jnilib library_zstd=darwin/aarch64 ;;
    *) return ;;
  esac
  if (
    cd "$1/unpacked" &&
      "$jdk/bin/jar" xf "$built"/lib/rocksdbjni-*.jar "$library_rocks" &&
      "$jdk/bin/jar" xf "$built"/lib/zstd-jni-*.jar "$library_zstd"
  ) > /dev/null 2>&1; then
    mv "$1/unpacked/$library_rocks" "$1/native/"
    mv "$1/unpacked/$library_zstd"/libzstd-jni-* "$1/native/zstd-jni"
  fi
  rm -rf "$1/unpacked"
  take_out_duckdb "$1" > /dev/null 2>&1 || :
  rm -rf "$1/unpacked"
}

# take_out_duckdb FOLDER: makes FOLDER/native/duckdb, with DuckDB's library and a driver that lacks it.
# A driver that contains the library would unpack 70 MB for each query.
take_out_duckdb() (
  case $(uname -s)-$(uname -m) in
    Linux-x86_64) library_duckdb=libduckdb_java.so_linux_amd64 ;;
    Linux-aarch64) library_duckdb=libduckdb_java.so_linux_arm64 ;;
    *) return ;;
  esac
  mkdir "$1/unpacked" && cd "$1/unpacked" &&
    "$jdk/bin/jar" xf "$built"/lib/duckdb_jdbc-*.jar org "$library_duckdb" &&
    "$jdk/bin/jar" c0f driver.jar org && rm -r org && mv "$1/unpacked" "$1/native/duckdb"
)

# The kernel releases a flock when its last holder has ended for any reason. Maven inherits the lock, so
# no second build starts while the Maven of a killed launcher still runs. Without flock (macOS) a folder
# is the lock, and the message names a folder that a dead process left.
lock_build() {
  if command -v flock > /dev/null; then
    exec 9< "$lock_file"
    flock -n 9 && return
    echo "Waiting for another process that is building Millrace …" >&2
    flock 9
    return
  fi
  until mkdir "$lock_folder" 2> /dev/null; do
    lock_holder=$(cat "$lock_folder/pid" 2> /dev/null) || lock_holder=
    if [ -n "$lock_holder" ] && ! kill -0 "$lock_holder" 2> /dev/null; then
      echo "millrace: build: process $lock_holder died while it was building: remove $lock_folder" >&2
      return 1
    fi
    sleep 1
  done
  echo "$$" > "$lock_folder/pid"
}

unlock_build() {
  if command -v flock > /dev/null; then
    exec 9<&-
  else
    rm -rf "$lock_folder"
  fi
}
