#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Installs the third-party S3 tools that "external.sh tools" needs, if they are missing.
set -euo pipefail

fail() {
  echo "install.sh: $*" >&2
  exit 1
}

missing=()
command -v aws >/dev/null || missing+=(awscli)
command -v s3cmd >/dev/null || missing+=(s3cmd)
command -v rclone >/dev/null || missing+=(rclone)
command -v curl >/dev/null || missing+=(curl)
/usr/bin/python3 -c 'import boto3' 2>/dev/null || missing+=(python3-boto3)
[ ${#missing[@]} -eq 0 ] && exit
command -v apt-get >/dev/null || fail "apt-get is not available. Install these packages manually: ${missing[*]}"
[ "$(id -u)" -eq 0 ] || fail "run as root to install these packages: ${missing[*]}"
apt-get -qq update || fail "apt-get update failed; check the network connection"
DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "${missing[@]}" \
  >/dev/null || fail "apt-get could not install: ${missing[*]}"
