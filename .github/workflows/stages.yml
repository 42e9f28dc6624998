# Runs stages of .ci/run for the other workflows. This workflow is checked with actionlint, but has not run yet.
name: Stages

on:
  workflow_call:
    inputs:
      arguments:
        description: The arguments of .ci/run
        type: string
        default: ""

permissions:
  contents: read

env:
  DOTNET_NOLOGO: "1"
  DOTNET_CLI_TELEMETRY_OPTOUT: "1"

jobs:
  stages:
    name: .ci/run ${{ inputs.arguments }}
    runs-on: ubuntu-latest
    timeout-minutes: 300
    # The script expects root on Debian 12, and Node.js. It needs the privileges to create network namespaces.
    container:
      image: node:26-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The linters, the version of the packages and the sample of mutants need the history.
          persist-credentials: false
      - name: Let git use the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 21
      - name: Get TLC, with which .ci/run checks the quick models and the traces, or fail
        run: tla/check --find-tlc
      - name: Run TLC directly, as the README does
        working-directory: tla/membership
        run: java -jar "$(../check --find-tlc)" SwimGuarantees.tla
      - run: xargs .ci/run <<<"$ARGUMENTS"
        shell: bash
        env:
          ARGUMENTS: ${{ inputs.arguments }}
