#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Compiles the three teaching backends, and runs ./quorate with them; see README.md.

here=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd) || exit
raft=$here/../teaching-raft
classes=$(mktemp -d) || exit
trap 'rm -rf "$classes"' EXIT

QUORATE_CLASSPATH='' QUORATE_MAIN=com.sun.tools.javac.Main "$here/../../quorate" \
  -g -proc:none -encoding UTF-8 -d "$classes" {"$raft","$here"}/src/main/java/example/*/*.java || exit

# These classes come first, so that a student's own Raft cannot hide an edit from the worksheet.
export QUORATE_CLASSPATH=$classes:$raft/src/main/resources:$here/src/main/resources:${QUORATE_CLASSPATH:-}
export QUORATE_OPTS="-Dquorate.command=samples/teaching/run.sh ${QUORATE_OPTS:-}"
"$here/../../quorate" "$@"
