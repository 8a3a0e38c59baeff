# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# find_jdk looks for a JDK that can build and run Quorate, without starting a JVM. It searches
# JAVA_HOME, the PATH and the standard directories, and sets jdk (the directory) and jdk_version.
# If "packed" is set, nothing needs to be built and a JRE is enough. Requires bash 3.2 or newer.

oldest_jdk=25

# Sets jdk_version to the feature version of the JDK in directory $1, or to 0. No JVM is started.
read_version() {
  jdk_version=0
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 0
  [ -n "${packed:-}" ] || [ -x "$1/bin/javac" ] || return 0
  local line
  while IFS= read -r line; do
    case $line in
      JAVA_VERSION=*)
        line=${line#JAVA_VERSION=}
        line=${line//\"/}
        line=${line%$'\r'}
        line=${line%%[!0-9]*}
        jdk_version=${line:-0}
        return 0
        ;;
    esac
  done < "$1/release"
}

# Selects the JDK that the program $1 belongs to, if it is new enough. Links are followed, because
# /usr/bin and Homebrew's prefix contain only a link to the program.
take() {
  local java=$1 link home
  [ -x "$java" ] || return 1 # Also rejects a cycle of links.
  home=${java%/bin/java}
  if ! [ -r "$home/release" ]; then
    while [ -L "$java" ]; do
      link=$(readlink "$java")
      case $link in
        /*) java=$link ;;
        *) java=${java%/*}/$link ;;
      esac
    done
    home=$(CDPATH='' cd -P "${java%/*}/.." 2>/dev/null && pwd)
  fi
  read_version "$home"
  [ "$jdk_version" -ge "$oldest_jdk" ] || return 1
  jdk=$home
}

# Lists the directories in which operating systems and version managers install JDKs.
usual_folders() {
  folders=(/usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* /opt/homebrew/opt/openjdk* \
    /usr/local/opt/openjdk* /home/linuxbrew/.linuxbrew/opt/openjdk* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* "${HOME:-}"/.asdf/installs/java/* \
    "${HOME:-}"/.local/share/mise/installs/java/*)
}

find_jdk() {
  [ -n "${JAVA_HOME:-}" ] && take "$JAVA_HOME/bin/java" && return 0
  take "$(command -v java)" && return 0
  # Fall back to the newest JDK in the standard directories.
  local home best= best_version=0
  local folders
  usual_folders
  for home in "${folders[@]}"; do
    if take "$home/bin/java" && [ "$jdk_version" -gt "$best_version" ]; then
      best=$home
      best_version=$jdk_version
    fi
  done
  [ -n "$best" ] && take "$best/bin/java"
}
