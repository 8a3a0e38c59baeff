name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(.ci/soak --list | jq -cnR '[inputs]')" >> "$GITHUB_OUTPUT"
  soak:
    needs: parts
    runs-on: ubuntu-24.04 # Later images lack conda, which installs grpcurl.
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The rolling upgrade builds a released commit.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # .ci/soak installs packages only as root.
      - run: sudo apt-get update && sudo apt-get install -y etcd-server python3-grpcio python3-grpc-tools
      - run: .ci/soak ${{ matrix.part }}
        env:
          # The runner's Chromium cannot start a sandbox, but its Chrome can
          # (github.com/actions/runner-images/issues/12096).
          MAVEN_ARGS: -Dchromium=google-chrome
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.part }}
          path: |
            **/surefire-reports
            target/speed
