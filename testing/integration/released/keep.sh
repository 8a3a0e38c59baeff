#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# `keep.sh CHECKOUT DIRECTORY [PART...]` stores the data and the documented files of a release, which
# all later commits must accept. It runs the jars of a built checkout. See README.md.
# The parts are listed at the end. The data for locales with non-ASCII digits is the part "languages".

set -euo pipefail

checkout=$(cd "$1" && pwd)
jars=$checkout/cli/target/quorate/lib
mkdir -p "$2"
out=$(cd "$2" && pwd)
shift 2
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export AWS_EC2_METADATA_DISABLED=true QUORATE_BUILD=off

# Data directories of three replicas that were killed, and the keys that must be found again; without
# the directories that follow the configuration.
store() {
  mkdir "$work/$1"
  cd "$work/$1"
  "${bin}java" --enable-native-access=ALL-UNNAMED -cp "$jars/*" "$here/Store.java" "$2" > out 2>&1 ||
    [ -f expected.tsv ] || { cat out >&2; exit 1; }
  rm -f out data/orders/*/log/LOG # LOG is RocksDB's diagnostic output.
  rm -rf "${@:3}"
  archive "$1"
}

data() {
  store raft 'backend = raft'
  store raft-rocksdb 'backend = raft, disk.log = rocksdb'
  store vsr 'backend = vsr'
  store paxos 'backend = paxos'
  store s3-folder 'backend = s3, s3 { store = folder, folder = objects }'
}

# A group that was switched from Raft to VSR. Its configuration still names Raft.
switched() {
  JAVA_TOOL_OPTIONS=-Dswitch=vsr store raft-to-vsr 'backend = raft'
}

# A backup, and the keys that must be found after it is restored.
backup() {
  JAVA_TOOL_OPTIONS=-Dbackup=orders.backup store backup 'backend = raft' data
}

# Data directories from machines whose language has other digits; two members know nothing but the bucket.
languages() {
  export LC_ALL=C.UTF-8
  JAVA_TOOL_OPTIONS='-Duser.language=ar -Duser.country=EG' store raft-arabic 'backend = raft'
  JAVA_TOOL_OPTIONS='-Duser.language=fa -Duser.country=IR' store s3-persian \
    'backend = s3, s3 { store = folder, folder = objects, snapshot-every-slots = 20, retain-slots = 1 }' \
    data/orders/n2 data/orders/n3
}

# Compiles the programs of a directory against the release.
compile() {
  "${bin}javac" -proc:none --release 25 -cp "$jars/*" -d "$work/classes" "$here/$1"/*.java
}

# `run DIRECTORY CLASS ARGUMENT...` runs a compiled program.
run() {
  mkdir -p "$work/$1"
  cd "$work/$1"
  timeout 120 "${bin}java" --enable-native-access=ALL-UNNAMED -Dquorate.log=WARN \
    -cp "$work/classes:$jars/*" "${@:2}"
}

archive() {
  cd "$work/$1"
  rm -f "$out/$1.zip"
  "${bin}jar" --create --no-manifest --file "$out/$1.zip" ./*
}

# Pending timers and effects.
reminders() {
  compile program
  run reminders released.Reminders store
  archive reminders
}

# Commands that threw after their changes, and a retried dead letter.
payouts() {
  compile program
  run payouts released.Payouts store
  rm -rf "$work/payouts/state"
  archive payouts
}

# Held locks, leaders, counters and maps.
coordination() {
  compile program
  run coordination released.Jobs store
  archive coordination
}

# Parked waiters, revoked holders, ephemeral entries and guarded writes.
workers() {
  compile program
  run workers released.Workers store
  archive workers
}

# The logs and snapshots of a program that uses every value that `apply` can obtain.
witness() {
  local s3='backend = s3, s3 { store = folder, folder = objects }'
  compile witness
  run witness/log witness.Witness 'backend = raft' first plain trigger last
  run witness/snapshot witness.Witness 'backend = raft' first snapshot plain trigger last
  run witness/s3 witness.Witness "$s3" first snapshot plain trigger last
  rm -rf "$work"/witness/*/state
  archive witness
}

# Configuration files, scenarios, command lines.
files() {
  "${bin}java" -cp "$jars/*" "$here/Describe.java" "$checkout/samples" "$out"
}

# Results of `compare`.
results() {
  cd "$work"
  "$checkout/quorate" compare --backends raft --replicas 1 --fault none --warmup 0s --duration 200ms \
    --clients 4 --report report
  cp report/results.json "$out"
}

[ $# -gt 0 ] || set -- data switched backup reminders payouts coordination workers witness files results
for part in "$@"; do "$part"; done
