#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# `groups.sh CHECKOUT DIRECTORY [GROUP...]` stores groups with a past in DIRECTORY/groups, using the
# commands of a built checkout. Each group is a function below. See README.md.

set -euo pipefail

quorate=$(cd "$1" && pwd)/quorate
mkdir -p "$2/groups"
out=$(cd "$2/groups" && pwd)
shift 2
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d)
declare -A pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT
export AWS_EC2_METADATA_DISABLED=true QUORATE_BUILD=off
export QUORATE_OPTS='-Xmx300m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
bucket='s3 { store = folder, folder = objects }'

# Logs store these addresses. FreePorts does not use them.
address() {
  echo "127.0.0.1:2615${1#n}"
}

# `configure SETTINGS NODE...` writes the configuration file.
configure() {
  local node
  {
    echo "quorate { group = past, data-dir = data, $1"
    for node in "${@:2}"; do echo "  members.$node = \"$(address "$node")\""; done
    echo "}"
  } > quorate.conf
}

# Repeats a command that fails, because the group may still be starting.
run() {
  local attempt
  for attempt in 1 2 3 4 5 6; do
    "$quorate" "$@" --config quorate.conf && return
    echo "groups: attempt $attempt failed: $*" >&2
    sleep 2
  done
  return 1
}

serve() {
  "$quorate" serve --config quorate.conf --node "$@" >> "$1.log" 2>&1 &
  pids[$1]=$!
}

start() {
  local node
  for node; do serve "$node"; done
}

join() {
  serve "$1" --join "$(address "$1")"
}

stop() {
  local node
  for node; do
    kill "${pids[$node]}" 2>/dev/null || true # A removed or destroyed replica has already exited.
    wait "${pids[$node]}" || true
    unset "pids[$node]"
  done
}

wipe() {
  stop "$1"
  rm -r "data/past/$1"
}

# Waits until a replica logs a text.
await() {
  timeout 60 sh -c 'until grep -q "$1" "$0.log"; do sleep 1; done' "$@"
}

write() {
  run kv load --generate 200 --key-prefix "$1/"
}

# `begin SETTINGS [NODE...]` creates a group and writes to it.
begin() {
  local nodes=("${@:2}")
  [ $# -gt 1 ] || nodes=(n1 n2 n3)
  configure "$1" "${nodes[@]}"
  start "${nodes[@]}"
  write first
}

replaced() {
  begin 'backend = raft'
  join n4
  run admin replace n3 "n4=$(address n4)"
  wipe n3
  configure 'backend = raft' n1 n2 n4
}

lost-disk() {
  begin 'backend = vsr'
  wipe n3
  run recover --lost-disk --node n3
  rm n3.log
  start n3
  await n3 'is ready'
}

forced() {
  begin 'backend = raft'
  stop n1
  wipe n2
  wipe n3
  run recover --force-members n1 --yes
  start n1
  for node in n2 n3; do
    join $node
    run admin add "$node=$(address $node)" --force
  done
}

restored() {
  begin 'backend = raft'
  run admin backup --to raft.backup
  for node in n1 n2 n3; do wipe $node; done
  configure 'backend = paxos' n1 n2 n3
  run admin restore raft.backup
  start n1 n2 n3
}

to-s3() {
  begin 'backend = raft'
  configure "backend = s3, $bucket" n1 n2 n3
  run admin switch-backend --to s3 --yes
}

from-s3() {
  begin "backend = s3, $bucket"
  run admin switch-backend --to raft --yes
  configure 'backend = raft' n1 n2 n3
}

# n3 has never started.
never-met() {
  configure 'backend = raft' n1 n2 n3
  start n1 n2
  write first
}

# n2 is down while n3 is replaced.
missed-change() {
  begin 'backend = paxos'
  stop n2
  join n4
  run admin replace n3 "n4=$(address n4)" --force
  wipe n3
  configure 'backend = paxos' n1 n2 n4
}

# n3 is down during a switch.
missed-switch() {
  begin 'backend = raft'
  stop n3
  run admin switch-backend --to vsr --yes --force
}

learner() {
  begin 'backend = vsr'
  join n4
  run admin add "n4=$(address n4)" --learner
  configure 'backend = vsr' n1 n2 n3 n4
}

# n3 was started from an old copy of its directory.
excluded() {
  begin 'backend = raft'
  stop n3
  cp -r data/past/n3 copy
  rm n3.log
  start n3
  await n3 'is ready'
  write second
  wipe n3
  mv copy data/past/n3
  start n3
  await n3 'empty or outdated'
}

# n3 is down while the group is destroyed, so it keeps its files.
destroy() {
  begin "$1"
  await n3 'is ready'
  stop n3
  run admin destroy --yes || true # It fails because n3 does not confirm.
}

destroyed-raft() {
  destroy 'backend = raft'
}

destroyed-s3() {
  destroy "backend = s3, $bucket"
}

# `switch_with FROM TO SETTINGS` leaves the settings only in the stored switch, not in the file.
switch_with() {
  begin "backend = $1" n1
  configure "backend = $2, $3" n1
  run admin switch-backend --to "$2" --yes
  configure "backend = $1" n1
}

# These four need b337d15d9, the last release that accepts the former names of keys.
former-keys-raft() {
  switch_with vsr raft 'raft { patience-max = 7 s, rest = 1 s }'
}

former-keys-vsr() {
  switch_with raft vsr 'vsr { patience-max = 7 s, rest = 1 s, ahead-bytes-max = 8 MiB }'
}

former-keys-paxos() {
  switch_with raft paxos 'paxos { patience-max = 7 s, ahead-bytes-max = 16 KiB }'
}

former-keys-s3() {
  switch_with raft s3 "$bucket, s3 { rank-stagger = 300 ms, tail-quiet = 1 s, forget-after = 7 min }"
}

[ $# -gt 0 ] || set -- replaced lost-disk forced restored to-s3 from-s3 never-met missed-change \
  missed-switch learner excluded destroyed-raft destroyed-s3
for group in "$@"; do
  mkdir "$work/$group"
  cd "$work/$group"
  "$group"
  if [[ $group != destroyed-* ]]; then
    write last
    run kv scan --json --limit 0 > expected.ndjson
  fi
  stop "${!pids[@]}"
  rm -f ./*.log ./*.backup "$out/$group.zip"
  "${bin}jar" --create --no-manifest --file "$out/$group.zip" ./*
done
