# Publishes the packages when a tag such as v1.2.3 is pushed. A run that is started by hand is a rehearsal, which
# does everything except the push. CONTRIBUTING.md describes the setup.
# This workflow is checked with actionlint, but has not run yet.
name: Publish

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  CI: "true"
  DOTNET_NOLOGO: "1"
  DOTNET_CLI_TELEMETRY_OPTOUT: "1"

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      full: true

  portable:
    name: Pack the libraries and the portable tool
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The version of the packages comes from the tag.
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
        env:
          # In the default folder, one of the runner's own SDKs could be chosen instead.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - name: Pack the previous release, with which the next step compares the public API
        run: dotnet fsi tests/Released/pack.fsx
      - run: dotnet pack Swim.sln -p:PackForAllSystems=true -p:CompareWithRelease=true -o artifacts/packages
      - uses: actions/upload-artifact@v7
        with:
          name: portable
          path: artifacts/packages
          if-no-files-found: error

  native:
    name: Pack the native tool for ${{ matrix.runtime }}
    strategy:
      matrix:
        include:
          # Native code needs the glibc that it was built with or a later one, so Linux builds on Debian 12.
          - { runtime: linux-x64, os: ubuntu-latest, container: "buildpack-deps:bookworm" }
          - { runtime: linux-arm64, os: ubuntu-24.04-arm, container: "buildpack-deps:bookworm" }
          - { runtime: win-x64, os: windows-latest, extension: .exe }
          - { runtime: osx-arm64, os: macos-latest }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    env:
      RUNTIME: ${{ matrix.runtime }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The version of the packages comes from the tag.
          persist-credentials: false
      - name: Prepare the container
        if: matrix.container
        run: |
          git config --global --add safe.directory '*'
          apt-get update -q
          apt-get install -y -q --no-install-recommends clang libicu72 zlib1g-dev
      # In the default folder, one of the runner's own SDKs could be chosen instead. Only the shell knows the path inside a container.
      - run: echo "DOTNET_INSTALL_DIR=$RUNNER_TEMP/dotnet" >>"$GITHUB_ENV"
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: dotnet pack tools/Swim.Cli -o artifacts/packages
      - name: Run the tests of the tool against the packed program
        env:
          PROGRAM: artifacts/tool/tools/any/${{ matrix.runtime }}/swim${{ matrix.extension }}
        run: |
          unzip -q artifacts/packages/Swim.Cli."$RUNTIME".*.nupkg -d artifacts/tool
          chmod +x "$PROGRAM"
          SWIM_TOOL=$GITHUB_WORKSPACE/$PROGRAM dotnet test tests/Swim.Cli.Tests
      - uses: actions/upload-artifact@v7
        with:
          name: native-${{ matrix.runtime }}
          path: artifacts/packages/Swim.Cli.${{ matrix.runtime }}.*.nupkg
          if-no-files-found: error

  collect:
    name: Collect the packages of the release
    needs: [portable, native]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: portable
          path: packages
      - uses: actions/download-artifact@v8
        with:
          pattern: native-*
          merge-multiple: true
          path: native
      - name: Replace portable packages of the tool with native ones
        run: |
          for package in native/*.nupkg; do
            rm "packages/$(basename "$package")"
            rm -f "packages/$(basename "$package" .nupkg).snupkg"
            mv "$package" packages
          done
      - name: Check the version
        if: github.ref_type == 'tag'
        run: |
          for package in packages/*.nupkg; do
            if [[ $package != *".${GITHUB_REF_NAME#v}.nupkg" ]]; then
              echo "$package does not have the version of the tag $GITHUB_REF_NAME. Write a tag such as v1.2.3."
              exit 1
            fi
          done
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: packages
          if-no-files-found: error

  # Only this job can get a key, and it runs no code of the repository. A rehearsal skips it, even on a tag.
  publish:
    if: github.event_name == 'push'
    needs: [test, collect]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: nuget
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: packages
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - uses: NuGet/login@v1
        id: login
        with:
          user: ${{ secrets.NUGET_USER }}
      # Swim.Cli goes last, because it cannot be installed before the packages that it refers to.
      - name: Push the packages
        env:
          API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}
        run: |
          tool=packages/Swim.Cli.${GITHUB_REF_NAME#v}.nupkg
          push() { dotnet nuget push "$1" --source nuget.org --api-key "$API_KEY" --skip-duplicate; }
          for package in packages/*.nupkg; do
            if [[ $package != "$tool" ]]; then push "$package"; fi
          done
          push "$tool"
