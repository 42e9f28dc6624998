# Runs each part of .ci/soak as its own job every night, so that a red job says which kind of check has failed. It also runs the nightly
# stages of .ci/run, and audits the dependencies.
# This workflow is checked with actionlint, but has not run yet.
name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      minutes:
        description: About how long each job with fresh seeds runs, in minutes, up to 240
        type: number
        default: 60

permissions:
  contents: read

jobs:
  soak:
    name: .ci/soak ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [single, overlapping, fuzz]
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
        env:
          # In the default folder, one of the runner's own SDKs could be chosen instead.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - run: .ci/soak "$PART" "$MINUTES"
        env:
          PART: ${{ matrix.part }}
          MINUTES: ${{ inputs.minutes || 60 }}

  models:
    name: .ci/soak models
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 21
      - run: .ci/soak models

  stages:
    uses: ./.github/workflows/stages.yml
    with:
      arguments: --nightly

  audit:
    name: Audit the packages
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
        env:
          # In the default folder, one of the runner's own SDKs could be chosen instead.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      # Warnings are errors, so a known vulnerability of any direct or transitive package fails the restore.
      - run: dotnet restore Swim.sln -p:NuGetAudit=true -p:NuGetAuditMode=all
      - run: dotnet restore tests/Swim.Peers -p:NuGetAudit=true -p:NuGetAuditMode=all
