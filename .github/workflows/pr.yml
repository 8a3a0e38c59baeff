name: pr
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: pr-${{ github.ref }}
  cancel-in-progress: true
jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        java: [21, 25]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The rolling upgrade builds a released commit.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      # .ci/run installs packages only as root.
      - run: sudo apt-get update && sudo apt-get install -y etcd-server python3-grpcio python3-grpc-tools
      # The runner has several JDKs, so select one explicitly. Its Chromium cannot start a sandbox,
      # but its Chrome can (github.com/actions/runner-images/issues/12096).
      - run: .ci/run
        env:
          MAVEN_ARGS: -Dchromium=google-chrome -Dtoolchain.jdk.range=[${{ matrix.java }},${{ matrix.java }}.999]
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.java }}
          path: "**/target/surefire-reports"
