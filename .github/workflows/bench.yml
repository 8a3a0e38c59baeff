name: bench
on:
  schedule:
    - cron: "43 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  jmh:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./quorate bench --all -rf json -rff jmh.json
      - uses: actions/upload-artifact@v7
        with:
          name: jmh-${{ github.sha }}
          path: jmh.json
          retention-days: 90
