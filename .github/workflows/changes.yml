name: Changes

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: changes-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shards: [modules, integration, alone, lint simulations other kafka checkout]
    uses: ./.github/workflows/tests.yml
    with:
      command: .ci/run ${{ matrix.shards }}
      name: ${{ matrix.shards }}
      minutes: 60

  # What a new contributor runs, as an unprivileged user.
  readme:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp verify
      - run: .ci/smoke
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: readme
          retention-days: 14
          path: "**/target/*-reports"
