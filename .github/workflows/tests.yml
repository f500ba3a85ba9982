# Runs one command of the other workflows on Debian 12, whose packages .ci/install uses.
name: Tests

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true
      name:
        description: A name for the reports that is unique in the run
        type: string
        required: true
      minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size 1g # tests kill process trees, create network namespaces and start a browser
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build the previous release
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: echo "$(./mvnw -version | sed -n 's/^Maven home. //p')/bin" >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: |
          echo "USER_HOME=$(getent passwd "$(id -u)" | cut -d: -f6)" >>"$GITHUB_ENV" # Java ignores HOME
          # GitHub would evaluate hashFiles again after the job, as a user who cannot read the directories that tests leave.
          echo "POMS_HASH=$(git ls-files --stage '*pom.xml' | git hash-object --stdin)" >>"$GITHUB_ENV"
      - uses: actions/cache@v5
        with:
          path: ${{ env.USER_HOME }}/.m2/repository
          key: maven-${{ inputs.name }}-${{ env.POMS_HASH }}
          restore-keys: maven-
      - run: ${{ inputs.command }}
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: ${{ inputs.name }}
          retention-days: 14
          path: |
            target/ci
            tests/target/bad-day/**/*.log
            target/reports-*.tgz
            **/target/*-reports
