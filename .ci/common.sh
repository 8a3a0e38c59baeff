# Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
#
# Shared by .ci/run and .ci/soak.

set -euo pipefail
CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/.."
. build/jdk.sh

# No test may reach AWS.
export AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any

# .ci/run follows the commands of these pages, and .ci/soak those of all others. The first page of
# docs/operating is left out, because it builds the whole project again.
essential_pages='README|cli/src/dist/|docs/using/getting-started|docs/operating/(?!README)'

# Installs the first of the given packages that is available from apt.
install() {
  if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
    echo "ci: install one of these packages manually: $*" >&2
    exit 2
  fi
  [ -n "${apt_updated:-}" ] || apt-get -qq update
  apt_updated=yes
  local package
  for package in "$@"; do
    if [ -n "$(apt-cache --names-only search "^$package\$")" ]; then
      DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$package"
      return
    fi
  done
  echo "ci: none of these packages is available from apt: $*" >&2
  exit 2
}

# Debian's Maven is too old for the build, but it can download a newer one.
install_maven() {
  local version=3.10.3 tools="${XDG_CACHE_HOME:-$HOME/.cache}/quorate-ci"
  command -v mvn >/dev/null || install maven
  [[ $(mvn -B --version) =~ Maven\ 3\.[0-9]\. ]] || return 0
  if ! [ -x "$tools/apache-maven-$version/bin/mvn" ]; then
    mkdir -p "$tools"
    (cd "$tools" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:unpack \
      -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" -DoutputDirectory=.)
  fi
  export PATH="$tools/apache-maven-$version/bin:$PATH"
}

step_times=()
current_step=

# Ends the current step, and starts the one named $1.
step() {
  [ -z "$current_step" ] || step_times+=("$((SECONDS - step_start))" "$current_step")
  current_step=$1
  step_start=$SECONDS
}

print_times() {
  local status=$?
  set +e
  step ''
  printf '\nSlowest test classes, which overlap:\n'
  find . -path '*/surefire-reports/*.txt' -newer "$started" -exec \
    sed -n 's/^Tests run.*Time elapsed: \([0-9]*\).* -- in /\1 /p' {} + |
    sort -rn | awk 'NR <= 15 { printf "%6d s  %s\n", $1, $2 }'
  rm -f "$started"
  printf '\nSteps:\n'
  printf '%6d s  %s\n' "${step_times[@]}" "$SECONDS" "in total, exit status $status"
}

# Installs the missing tools, and prints the times when the script exits.
begin() {
  started=$(mktemp)
  trap print_times EXIT
  step "install tools"
  find_jdk || { install temurin-25-jdk openjdk-25-jdk-headless && find_jdk; }
  export JAVA_HOME=$jdk
  install_maven
  command -v openssl >/dev/null || install openssl
}
