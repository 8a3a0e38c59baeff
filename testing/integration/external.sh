#!/usr/bin/env bash
# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Installs third-party S3 software and runs the tests that need it. Further arguments go to Maven.
#
#   ceph     the S3 adapter on Ceph's RADOS gateway (installed with apt, needs root)
#   seaweed  replicas and a SeaweedFS server that are killed under load (needs weed on the PATH)
#   tools    aws, boto3, s3cmd and rclone on the embedded S3 server (installed with apt if missing)
#   s3proxy  the probe on a server that loses racing writes (downloaded from Maven Central)

set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cd "$here/../.."

# All servers run on loopback. These are the keys that ceph.sh creates.
export AWS_ACCESS_KEY_ID=probe AWS_SECRET_ACCESS_KEY=probesecret AWS_EC2_METADATA_DISABLED=true

case "${1:-}" in
  ceph)
    "$here/ceph/ceph.sh" install
    tests='Ceph*Test'
    ;;
  seaweed)
    command -v weed >/dev/null || {
      echo "weed is not on the PATH. Install seaweedfs from conda-forge" >&2
      exit 2
    }
    tests=SeaweedCrashRecoveryTest
    ;;
  tools)
    "$here/tools/install.sh"
    tests=S3ClientToolsTest
    ;;
  s3proxy)
    # S3Proxy has its own pom, so that its libraries stay off our class path.
    mvn -q -f "$here/stock/s3proxy.xml" \
      org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
      -DincludeScope=runtime -DoutputDirectory="$here/target/stock/s3proxy"
    tests=S3ProxyProbeTest
    ;;
  *)
    echo "usage: $0 ceph|seaweed|tools|s3proxy [MAVEN OPTION]..." >&2
    exit 2
    ;;
esac

exec mvn -Pfast -pl testing/integration -am test -Dtest="$tests" -Dtest.groups=external \
  -Dtest.groups.excluded= -Dsurefire.failIfNoSpecifiedTests=false "${@:2}"
