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
        # All parts except ecosystem, which needs database servers that .ci/install does not install.
        part: [system, soak, sources, migrations, registry, kafka, seeds, kills, faults, express, clouds, fuzz, parsers]
    uses: ./.github/workflows/tests.yml
    with:
      command: .ci/install tools clients && tests/long-run.sh ${{ matrix.part }}
      name: long-${{ matrix.part }}
      minutes: 330
