# Tests each change on Linux, Windows and macOS. This workflow is checked with actionlint, but has not run yet.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      full:
        description: Run .ci/run --full
        type: boolean
        default: false
  workflow_call:
    inputs:
      full:
        description: Run .ci/run --full
        type: boolean
        default: false

permissions:
  contents: read

# A new commit of a pull request cancels the run for the previous one. A group keeps only one waiting run, so the full run before
# a release has a group of its own, in which no push can replace it.
concurrency:
  group: test-${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  DOTNET_NOLOGO: "1"
  DOTNET_CLI_TELEMETRY_OPTOUT: "1"

jobs:
  platform:
    name: ${{ matrix.os }}, SDK ${{ matrix.sdk }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
        sdk: [11.0.100, 11.0.x]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The version of the packages comes from the history.
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: ${{ matrix.sdk }}
        env:
          # In the default folder, one of the runner's own SDKs could be chosen instead.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - run: dotnet --info
      - name: Run the demo
        run: dotnet run --project demo -c Quick -v m
      - name: Run the quick tests
        run: dotnet test Swim.sln
      - name: Run the smoke test
        if: ${{ !cancelled() }}
        run: dotnet run --project tests/Swim.Scenarios -- platforms

  sql-server:
    name: SQL Server
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # The password protects nothing, because the server exists only within this job.
    services:
      sql-server:
        image: mcr.microsoft.com/mssql/server:2022-latest
        ports: ["1433:1433"]
        env:
          ACCEPT_EULA: "Y"
          MSSQL_SA_PASSWORD: Only-for-tests-1
        options: >-
          --health-cmd "/opt/mssql-tools18/bin/sqlcmd -C -b -S localhost -U sa -P Only-for-tests-1 -Q 'SELECT 1'"
          --health-interval 5s --health-timeout 10s --health-retries 30
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The version of the packages comes from the history.
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
        env:
          # In the default folder, one of the runner's own SDKs could be chosen instead.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - run: .ci/sql-server
        env:
          SWIM_SQL_SERVER: Server=127.0.0.1,1433;User ID=sa;Password=Only-for-tests-1;TrustServerCertificate=true

  usual-stages:
    if: ${{ !inputs.full }}
    uses: ./.github/workflows/stages.yml

  # Together these stages take longer than one job may. WorkflowTests checks that none is missing.
  all-stages:
    if: ${{ inputs.full }}
    strategy:
      fail-fast: false
      matrix:
        stages:
          - format lint quick build releases long traces demo libraries
          - models
          - build mutants trace-mutants
          - build units pack packages site guides machines
          - build job-faults crashes lock-faults search
          - optimized fleet
          - build peers kubernetes docker one-address platforms release
    uses: ./.github/workflows/stages.yml
    with:
      arguments: --full ${{ matrix.stages }}
