#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Keeps what a release wrote and what was written for it, for the tests of all later commits:
# `keep.sh CHECKOUT FOLDER [PART...]` runs the jars of a built checkout. See README.md beside this.
# The parts are data, switched, backup, program, witness, api, wire, files and results. The fixtures
# for locales with non-ASCII digits need the part "languages".

set -euo pipefail

checkout=$(cd "$1" && pwd)
jars=$checkout/cli/target/quorate/lib
mkdir -p "$2"
out=$(cd "$2" && pwd)
shift 2
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tests=$here/../src/test/java/io/quorate/it
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export AWS_EC2_METADATA_DISABLED=true QUORATE_BUILD=off

# Data directories of three replicas that were killed, and the keys that must be found again; without
# the folders behind the configuration.
store() {
  mkdir "$work/$1"
  cd "$work/$1"
  "${bin}java" --enable-native-access=ALL-UNNAMED -cp "$jars/*" "$here/Store.java" "$2" > out 2>&1 ||
    [ -f expected.tsv ] || { cat out >&2; exit 1; }
  rm -f out data/orders/*/log/LOG "$out/$1.zip" # LOG: what RocksDB tells of itself
  rm -rf "${@:3}"
  "${bin}jar" --create --no-manifest --file "$out/$1.zip" ./*
}

data() {
  store raft 'backend = raft'
  store raft-rocksdb 'backend = raft, rocksdb.log = rocksdb'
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

# Users' programs, and the data that they leave.
program() {
  local classes=$work/program plugin
  "${bin}javac" -proc:none --release 21 -g:none -cp "$jars/*" -d "$classes" "$here"/program/*.java
  mkdir -p "$classes/META-INF/services"
  for plugin in Backend Storage Transport; do
    echo "released.Ledger\$Own$plugin" > "$classes/META-INF/services/io.quorate.node.plugin.${plugin}Plugin"
  done
  "${bin}jar" --create --file "$out/program.jar" -C "$classes" .
  program_data Reminders reminders
  program_data Jobs coordination
}

program_data() {
  mkdir "$work/$2"
  cd "$work/$2"
  "${bin}java" -cp "$out/program.jar:$jars/*" "released.$1" store
  "${bin}jar" --create --no-manifest --file "$out/$2.zip" ./*
}

# The signatures that programs can use. The tracing module, the test suites and their libraries
# are not in the distribution, so they come from the build and from Maven's local repository.
api() {
  local version path=$jars/* jar
  version=$(sed -n 's|.*<opentelemetry.version>\(.*\)<.*|\1|p' "$checkout/pom.xml")
  for jar in "$checkout"/{integrations/opentelemetry,testing/contracts}/target/quorate-*.jar \
    ~/.m2/repository/org/{junit/*,assertj,opentest4j}/*/*/*.jar \
    ~/.m2/repository/com/tngtech/archunit/archunit/*/*.jar \
    ~/.m2/repository/io/opentelemetry/*/"$version"/*.jar; do
    [ ! -f "$jar" ] || path+=:$jar
  done
  "${bin}javac" -proc:none -cp "$path" -d "$work/api" "$tests"/{released/ApiSignatures,architecture/ApiBoundary}.java
  "${bin}java" -cp "$work/api:$path" -Dquorate.root="$checkout" io.quorate.it.released.ApiSignatures \
    "$out/api.txt" "$checkout"/testing/integration/released/*/api.txt
}

# A program that uses every value that `apply` can obtain, with its logs and snapshots.
witness() {
  "$here/witness/keep.sh" "$jars" "$out"
}

# The methods and messages of quorate.v1.
wire() {
  "${bin}java" -cp "$jars/*" "$tests/released/WireSignatures.java" "$out/wire.txt"
}

# Configuration files, scenarios, command lines.
files() {
  "${bin}java" -cp "$jars/*" "$here/Describe.java" "$checkout/samples" "$out"
}

# Results of `compare`.
results() {
  "$checkout/quorate" compare --backends raft --replicas 1 --fault none --warmup 0s --duration 200ms \
    --clients 4 --report "$work/report"
  cp "$work/report/results.json" "$out"
}

[ $# -gt 0 ] || set -- data switched backup program witness api wire files results
for part in "$@"; do "$part"; done
