# Runs the property tests, the fault simulations and the fuzzers with fresh seeds every night. This workflow is checked with actionlint,
# but has not run yet.
name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      minutes:
        description: About how long the tests run, in minutes
        type: number
        default: 60

permissions:
  contents: read

jobs:
  soak:
    name: .ci/soak
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: .ci/soak "$MINUTES"
        env:
          MINUTES: ${{ inputs.minutes || 60 }}
