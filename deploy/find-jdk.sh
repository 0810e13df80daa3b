# shellcheck shell=sh
# Finds a JDK of Java 25 or later. The launcher and ./check source this file. It usually starts at most
# one process, because every start of the command line runs it.
#
#   find_jdk    sets `jdk` to the JDK's folder and `jdk_version` to its full version, or prints one
#               line on standard error and returns 1
#   find_or_install_jdk    does the same, but on a terminal it offers to install a missing JDK

readonly MILLRACE_JAVA=25

# is_jdk FOLDER: reads FOLDER/release. For a JDK that is new enough, sets `jdk` and `jdk_version` and
# returns true.
is_jdk() {
  jdk_version=
  [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
  while IFS='=' read -r release_key release_value; do
    case $release_key in
      JAVA_RUNTIME_VERSION) jdk_version=${release_value#\"} jdk_version=${jdk_version%\"*} ;;
      JAVA_VERSION) [ -n "$jdk_version" ] || { jdk_version=${release_value#\"}; jdk_version=${jdk_version%\"*}; } ;;
    esac
  done < "$1/release"
  release_major=${jdk_version%%[!0-9]*}
  [ -n "$release_major" ] && [ "$release_major" -ge "$MILLRACE_JAVA" ] || return 1
  jdk=$1
}

search_jdk() {
  if [ -n "${JAVA_HOME:-}" ]; then
    is_jdk "$JAVA_HOME" && return
    find_jdk_seen="JAVA_HOME holds ${jdk_version:-no JDK}"
  fi
  if find_jdk_java=$(command -v java); then
    find_jdk_java=$(readlink -f "$find_jdk_java" 2> /dev/null) || find_jdk_java=
    is_jdk "${find_jdk_java%/bin/java}" && return
  fi
  for find_jdk_folder in \
    /usr/lib/jvm/* /usr/local/lib/jvm/* /usr/java/* /opt/* /opt/java/* /opt/jdk/* \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* "${HOME:-/nonexistent}"/.jdks/* \
    "${HOME:-/nonexistent}"/.jdks/*/lib/jvm "${CONDA_PREFIX:-/nonexistent}"/lib/jvm \
    /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-/nonexistent}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    is_jdk "$find_jdk_folder" && return
  done
  # sudo resets HOME and JAVA_HOME, which hides the invoking user's own JDK.
  [ -n "${SUDO_USER:-}" ] || return 1
  find_jdk_home=$(getent passwd "$SUDO_USER" | cut -d : -f 6)
  for find_jdk_folder in "$find_jdk_home"/.jdks/* "$find_jdk_home"/.jdks/*/lib/jvm \
    "$find_jdk_home"/.sdkman/candidates/java/*; do
    is_jdk "$find_jdk_folder" && return
  done
  return 1
}

# Sets `conda` to a program that installs conda packages. Their shell hooks export the two variables.
find_conda() {
  for conda in micromamba mamba conda "${MAMBA_EXE:-}" "${CONDA_EXE:-}"; do
    [ -n "$conda" ] && command -v "$conda" > /dev/null && return
  done
  return 1
}

find_jdk() {
  search_jdk && return
  find_conda || conda=micromamba
  printf '%s\n' "millrace: Java $MILLRACE_JAVA: not found in JAVA_HOME, on the PATH or in the usual places\
${find_jdk_seen:+ ($find_jdk_seen)}: install your system's openjdk-$MILLRACE_JAVA-jdk or set JAVA_HOME; \
without that package or without root, run '$conda create -y -p ~/.jdks/$MILLRACE_JAVA -c conda-forge \
openjdk=$MILLRACE_JAVA' (more ways: docs/install.md)" >&2
  return 1
}

find_or_install_jdk() {
  search_jdk && return
  [ ! -t 0 ] || [ ! -t 2 ] || offer_jdk || :
  find_jdk
}

offer_jdk() {
  jdk_prefix=${HOME:-}/.jdks/$MILLRACE_JAVA
  # `create -y` would replace an existing environment.
  [ -d "${HOME:-}" ] && [ ! -e "$jdk_prefix" ] && find_conda || return 1
  printf 'Millrace needs JDK %s. Install it from conda-forge into %s with %s? [y/N] ' \
    "$MILLRACE_JAVA" "$jdk_prefix" "$conda" >&2
  read -r jdk_answer || return 1
  case $jdk_answer in
    [yY] | [yY][eE][sS])
      "$conda" create -y -p "$jdk_prefix" --override-channels -c conda-forge "openjdk=$MILLRACE_JAVA" >&2
      ;;
  esac
}
