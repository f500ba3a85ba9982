name: Nightly

on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long-run:
    strategy:
      fail-fast: false
      matrix:
        # The lint shard of .ci/run checks that these are all parts of tests/long-run.sh.
        part: [system, soak, sources, migrations, ecosystem, registry, kafka, seeds, kills, faults, replicated, days, lives, month, express, clouds, fuzz, parsers]
    uses: ./.github/workflows/tests.yml
    with:
      command: .ci/install tools clients long && tests/long-run.sh ${{ matrix.part }}
      name: long-${{ matrix.part }}
      minutes: 330

  advisories:
    uses: ./.github/workflows/tests.yml
    with:
      command: .ci/install tools linters && bin/release && .ci/scan
      name: advisories
      minutes: 30
