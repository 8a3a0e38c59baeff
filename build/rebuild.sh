# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Rebuilds the distribution in a source tree. ./quorate sources this file, and provides its
# arguments, root, dist, subcommand, jdk, with_locale, find_built and report.

# The lab page is slow to compile, so it is built only when "quorate lab" will serve it.
modules=cli
profiles=fast
page=
help_option=' (--help|--version|-[hV]+) '
if [ "$subcommand" = lab ] && ! [[ " $* " =~ $help_option ]]; then
  modules=cli,lab/page
  profiles=fast,lab
  page=$root/lab/page/target/fast/web/lab-wasm.pack
fi
log=$root/cli/target/quorate-build.log
lock=$root/cli/target/quorate-build.lock

# Succeeds if the distribution is complete and no source, resource or pom is newer. Directories are
# checked too, because their timestamps reveal deleted files.
up_to_date() {
  find_built || return 1
  [ "${QUORATE_BUILD:-}" = off ] && return 0
  local oldest=$built
  if [ -n "$page" ]; then
    [ -f "$page" ] || return 1
    [ "$page" -ot "$built" ] && oldest=$page
  fi
  # The teaching backends are compiled when they are used.
  [ -z "$(find "$root/pom.xml" "$root"/{*,*/*}/{pom.xml,src/main} -newer "$oldest" \
    ! -path '*/samples/teaching/src/*' ! -path '*/samples/teaching-raft/src/*' 2>/dev/null |
    head -n 1)" ]
}

stop_build() {
  [ -n "${maven:-}" ] && kill "$maven" 2>/dev/null
  rm -rf "$lock"
  [ -t 2 ] && printf '\r\033[K' >&2
  report "build interrupted"
  exit 130
}

# Shows the current module and the elapsed time on one line.
show_progress() {
  local start=$SECONDS module
  if ! [ -t 2 ]; then
    report "building (log: $log)"
    wait "$maven"
    return
  fi
  while kill -0 "$maven" 2>/dev/null; do
    module=$(sed -n 's/^\[INFO\] Building \([a-z][a-z0-9-]*\) [^ ]* *\[\(.*\)\]$/\1 (\2)/p' "$log" | tail -n 1)
    printf '\r\033[Kquorate: building %s, %d s' "${module:-…}" $((SECONDS - start)) >&2
    sleep 0.5
  done
  printf '\r\033[K' >&2
  wait "$maven"
}

fail_unwritable() {
  report "a build is needed, but $1 cannot be written. Check its owner, permissions and free" \
    "space${built:+, or set QUORATE_BUILD=off to run the last build}"
  exit 2
}

# Succeeds if $1 is the ID of another running process. "kill -0" alone misses those of other users.
is_running() {
  case $1 in '' | 0* | *[!0-9]* | $$) return 1 ;; esac
  kill -0 "$1" 2>/dev/null || [ -d "/proc/$1" ] || ps -p "$1" >/dev/null 2>&1
}

# Allows one build at a time. Removes a lock whose owner has exited.
acquire_lock() {
  local target=${lock%/*} owner reported= failures=0
  mkdir -p "$target" 2>/dev/null && [ -w "$target" ] || fail_unwritable "$target"
  [ -w "$log" ] || ! [ -e "$log" ] || fail_unwritable "$log"
  until mkdir "$lock" 2>/dev/null; do
    owner=$(cat "$lock/owner" 2>/dev/null)
    if is_running "$owner"; then
      [ "$owner" = "$reported" ] ||
        report "waiting for the build in process $owner. If that is not a build, delete $lock"
      reported=$owner
      failures=0
      sleep 0.3
    else
      [ $((failures += 1)) -le 3 ] || fail_unwritable "$lock"
      sleep 1 # A new owner may not have written its ID yet.
      [ "$owner" = "$(cat "$lock/owner" 2>/dev/null)" ] && rm -rf "$lock" 2>/dev/null
    fi
  done
  echo $$ 2>/dev/null > "$lock/owner" || fail_unwritable "$lock"
}

build() {
  if [ "${QUORATE_BUILD:-}" = off ]; then
    report "nothing is built yet and QUORATE_BUILD is off; run 'mvn -Pfast package -DskipTests' first"
    exit 2
  fi
  if ! command -v mvn >/dev/null; then
    report "building needs Maven 3.10 or newer. Install it from maven.apache.org, and put mvn on the PATH"
    exit 2
  fi
  acquire_lock
  trap stop_build INT TERM
  if up_to_date; then # Another process built it while this one waited.
    rm -rf "$lock"
    trap - INT TERM
    return
  fi
  : > "$lock/started"
  JAVA_HOME=$jdk ${with_locale[@]+"${with_locale[@]}"} mvn -B -ntp -f "$root/pom.xml" -P$profiles \
    -pl $modules -am package -Dmaven.test.skip=true > "$log" 2>&1 < /dev/null &
  maven=$!
  if ! show_progress; then
    rm -rf "$lock"
    report "the build failed. Errors from $log:"
    grep -E '^\[ERROR\]' "$log" | sed -n '/Help 1\]$/q; /^\[ERROR\] *$/!p' | head -n 20 >&2
    exit 1
  fi
  up_to_date
  # Sources saved while Maven ran count as newer.
  [ -n "$built" ] && touch -r "$lock/started" "$built" ${page:+"$page"}
  rm -rf "$lock"
  trap - INT TERM
}
