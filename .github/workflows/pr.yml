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
    timeout-minutes: 40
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
      # The runner has several JDKs, so select one explicitly.
      - run: .ci/run
        env:
          MAVEN_ARGS: -Dtoolchain.jdk.range=[${{ matrix.java }},${{ matrix.java }}.999]
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.java }}
          path: "**/target/surefire-reports"
