name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The rolling upgrade builds a released commit.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: sudo apt-get update && sudo apt-get install -y python3-grpcio python3-grpc-tools
      # Slow tests: fresh seeds for hours, kill -9 loops. Each prints its seed when it fails.
      - run: mvn -B -ntp -Pslow verify
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: "**/target/surefire-reports"
