#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# `keep.sh JARS DIRECTORY` writes DIRECTORY/witness.jar: this program, compiled against a release,
# and the data that it stored there. Both paths are absolute, and DIRECTORY is named after the commit.

set -euo pipefail

jars=$1 out=$2
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export AWS_EC2_METADATA_DISABLED=true

case ${out##*/} in
  99c6f1c) parts=() ;;
  5ac6dd71) parts=("$here"/Witness2.java) ;;
  d022432b) parts=("$here"/Witness[23].java) ;;
  *) parts=("$here"/Witness[0-9]*.java) ;;
esac
"${bin}javac" -proc:none --release 21 -g:none -cp "$jars/*" -d "$work" "$here"/{Witness,Burst}.java "${parts[@]}"

run() {
  mkdir -p "$work/$1"
  cd "$work/$1"
  timeout 120 "${bin}java" --enable-native-access=ALL-UNNAMED -Dquorate.log=WARN -cp "$work:$jars/*" "${@:2}"
  rm -rf state
}

run log witness.Witness 'backend = raft' first plain trigger last
run snapshot witness.Witness 'backend = raft' first snapshot plain trigger last
run s3 witness.Witness 'backend = s3, s3 { store = folder, folder = objects }' first snapshot plain trigger last
if [ "${out##*/}" = 93c39806 ]; then
  run level-0 witness.Witness 'backend = raft, max-feature-level = 0' first plain
  # Data that went through both definitions of RocksState.digest().
  mkdir "$work/old"
  (cd "$work/old" && "${bin}jar" --extract --file "$out/../d022432b/witness.jar" log)
  mv "$work/old/log" "$work/both"
  run both witness.Witness 'backend = raft' later
fi
run burst witness.Burst
cd "$work"
rm -rf burst old
"${bin}jar" --create --no-manifest --file "$out/witness.jar" ./*
