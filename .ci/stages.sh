# shellcheck shell=bash
# The stages of .ci/run, which sources this file. The function stage_job_faults is the stage job-faults.
# A stage continues after a failed `step`, and stops at any other command that fails.

# .ci/run sets these variables. $quick is empty with --full, $room is a temporary folder, $engine names the model checker, and $status
# is the exit code of the last step.
declare quick room engine status

stage_format() {
    step dotnet tool restore
    step dotnet fantomas --check Swim.Core tools demo tests docs samples
    step dotnet csharpier check .
}

stage_lint() {
    step .ci/lint
    step .ci/lint-test
    step .ci/run-test
}

stage_models() {
    with_npm node --test tla/engine/*.test.cjs
    with_npm tla/check --quick --engine "$engine"
    [ -n "$quick" ] || with_npm tla/mutants --engine tla-checker
    [ -n "$quick" ] || with_tlc tla/check --all
    [ -n "$quick" ] || with_tlc tla/mutants --only-tlc
    [ -n "$quick" ] || with_tlc tla/mutants
    with_npm npx --yes dockerfile-utils@0.16.3 lint deploy/Dockerfile
}

# This is the README's command, so a whole run calls it before anything else is built. With the analyzers, `build` need not compile
# these projects again.
stage_quick() {
    RunAnalyzers=true test_step dotnet test Swim.sln

    # If the build has failed, only an analyzer may have objected, and the tests can run without it.
    if grep -qx quick "$room/again"; then test_step dotnet test Swim.sln; fi
}

# This builds the projects that no quick test needs. The later stages run unless it fails without the analyzers too.
stage_build() {
    step dotnet build Swim.sln
    ((status == 0)) || dotnet build Swim.sln -p:IsImplicitlyTriggeredBuild=true -p:OptimizeImplicitlyTriggeredBuild=true
}

# It has a compiler server of its own, because a server keeps the priority of the build that has started it.
stage_releases() {
    SharedCompilationId=swim-releases step dotnet fsi tests/Released/pack.fsx
}

# The soak and the benchmarks run optimized builds. F# inlines across projects only there, so some errors occur in no other build.
stage_optimized() {
    step dotnet build Swim.sln -c Release -p:RunAnalyzers=false
}

stage_units() {
    step deploy/verify-units
}

# It packs the last commit in a clone, because two builds cannot share a folder.
stage_pack() {
    git clone -q . "$room/swim"
    "$room/swim/.ci/packages" pack "$PWD/artifacts/packages"
}

# Tests on real sockets mostly wait, and fail if they get the processor too late. So those suites run one at a time, and the
# deterministic tests take the processor time that they leave. They come before the stages in the background, because a suite
# ends with an error if one test takes ten minutes.
stage_long() {
    local command=(env SWIM_TESTS=long dotnet test Swim.sln --no-build -m:1)
    behind deterministic 10 test_step "${command[@]}" -p:TestKind=deterministic
    test_step "${command[@]}" -p:TestKind=sockets
    finish deterministic
}

# run_tests SUITE[:TEST]...: this is no stage, but it has a row in the table.
run_tests() {
    local suite argument name filter names repeat

    # The report fails if one of these has not run, because a filter that matches nothing is no error for a suite.
    printf '%s\n' "$@" >"$room/results/requested"

    for suite in $(printf '%s\n' "${@%%:*}" | sort -u); do
        filter='' names='' repeat=()

        for argument; do
            [[ ${argument%%:*} == "$suite" ]] || continue
            repeat+=("$argument")
            name=${argument#*:}
            filter+="${filter:+|}FullyQualifiedName=$name"
            names+=" \"${name//\"/\"\"}\""
        done

        step dotnet build "tests/$suite"

        if ((status != 0)); then
            continue
        elif grep -qxF "$suite" "$room/results/requested"; then
            SWIM_TESTS=all test_step dotnet test "tests/$suite" --no-build -p:RunsAsProgram=true
        elif grep -q IsExpectoSuite "tests/$suite"/*.?sproj; then
            ExpectoArgs="--run$names" test_step dotnet test "tests/$suite" --no-build
        else
            test_step dotnet test "tests/$suite" --no-build -p:RunsAsProgram=true --filter "$filter"
        fi
    done
}

# What members really did must be steps of the models: the harness, and the agents that the tests recorded.
stage_traces() {
    local traces=artifacts/traces conformance=tests/Swim.Conformance/bin/Debug/net11.0/Swim.Conformance.dll
    local features=tests/Swim.Features.Tests/bin/Debug/net11.0/Swim.Features.Tests.dll
    local partitioning=tests/Swim.Partitioning.Tests/bin/Debug/net11.0/Swim.Partitioning.Tests.dll
    rm -rf "$traces"
    step dotnet "$conformance" traces "$traces"
    step dotnet "$conformance" traces "$traces/agents" artifacts/recordings/agents
    step dotnet "$conformance" traces "$traces/default-agents" artifacts/recordings/default-agents
    step env "SWIM_TRACES=$PWD/$traces" dotnet "$features" -class '*.TraceTests'
    step env "SWIM_TRACES=$PWD/$traces" dotnet "$partitioning" -class '*.LeaseModelTests'
    with_npm tla/check --traces "$traces" --engine "$engine"
    [ -z "$quick" ] || return 0
    with_npm tla/check --traces "$traces/channel" --corrupt --engine tla-checker
    with_npm tla/check --traces "$traces/lease" --corrupt --engine tla-checker
    with_npm tla/check --traces "$traces/cache" --corrupt --engine tla-checker
    with_npm tla/check --traces "$traces/handover" --corrupt --engine tla-checker
    with_npm tla/check --traces "$traces/two-false-suspicion" --corrupt --engine tla-checker
    mkdir "$traces/presets"
    cp -r "$traces"/lan-* "$traces"/local-* "$traces/presets"
    with_npm tla/check --traces "$traces/presets" --corrupt --engine tla-checker
    step dotnet "$conformance" random-traces "$traces/random" 1 6
    with_npm tla/check --traces "$traces/random" --engine "$engine"
}

# The sample is the same for each run of one commit.
stage_mutants() {
    step dotnet fsi tests/Swim.Mutants/host.fsx ${quick:+--recent 24}
}

stage_demo() {
    step dotnet run --project demo -c Quick -v m
}

stage_libraries() {
    step .ci/packages tutorial
}

stage_packages() {
    step .ci/packages use ${quick:+--quick}
}

stage_site() {
    step docs/build --no-build
    step dotnet tests/Swim.Browser.Tests/bin/Debug/net11.0/Swim.Browser.Tests.dll -noColor -explicit only -class '*.SiteTests'
}

# With --full, the commands of all pages run, including those that make the packages.
stage_guides() {
    local some=(--packages artifacts/packages docs/{getting-started,library-tutorial,sharing,scale-out}.md)
    with_namespaces dotnet run --project tests/Swim.Guides --no-build -- ${quick:+"${some[@]}"}
}

# This stage measures the times of real processes, so no other stage may run beside it.
stage_job_faults() {
    with_namespaces play_job_faults
}

play_job_faults() {
    local traces=$PWD/artifacts/traces/processes
    SWIM_TRACES=$traces dotnet run --project tests/Swim.Scenarios --no-build -- job-faults \
        ${quick:+--sizes 3 --faults short-blackout,short-reset-other,proxy-holder,kill,stop}
    with_npm tla/check --traces "$traces" --engine "$engine"
}

stage_crashes() {
    with_namespaces dotnet run --project tests/Swim.Scenarios --no-build -- crashes
}

stage_lock_faults() {
    with_namespaces dotnet run --project tests/Swim.Scenarios --no-build -- lock-faults
}

stage_search() {
    local suite
    step env SWIM_SEEDS=300 dotnet test tests/Swim.Partitioning.Tests --no-build --filter JobSimulationTests.Guarantees_hold
    for suite in Swim.Host.Tests Swim.Features.Tests Swim.Web.Tests Swim.Caching.Adapters.Tests; do
        step env SWIM_FUZZ_SECONDS=5 dotnet "tests/$suite/bin/Debug/net11.0/$suite.dll" -noColor -showLiveOutput \
            -class '*FuzzTests' -class '*.FusionMessageTests'
    done
}

stage_trace_mutants() {
    with_npm dotnet fsi tests/Swim.Mutants/host.fsx --traces
}

# The members of the benchmarks `peers`, `cluster` and `news` are not in the solution, because they need packages that nothing else does.
stage_peers() {
    local source
    step dotnet build tests/Swim.Peers
    step erlc -Werror -o tests/Swim.Peers/obj tests/Swim.Peers/erlang/member.erl

    for source in tests/Swim.Peers/*/main.go; do
        step env GO111MODULE=off GOPATH=/usr/share/gocode go vet "$source"
        gofmt "$source" | diff "$source" -
    done
}

# The long tier runs these tests with 60 members, and with a day of one hour.
stage_fleet() {
    local members

    for members in 200 2000; do
        step env "SWIM_MEMBERS=$members" dotnet run -c Release --project tests/Swim.Host.Tests -- -showLiveOutput -class '*.LargeFleetTests'
    done

    step env SWIM_DAY_MINUTES=1440 dotnet run -c Release --project tests/Swim.Features.Tests -- -showLiveOutput -class '*.DepartedMemoryTests'
}

stage_kubernetes() {
    with_namespaces .ci/kubernetes --no-build
}

stage_machines() {
    with_namespaces .ci/machines artifacts/packages
}

stage_docker() {
    with_namespaces .ci/docker --no-build
}

# The loopback interface of macOS has only 127.0.0.1, and many users of Windows have a temporary folder with a blank in its path.
stage_one_address() {
    mkdir "$room/with blank"
    with_namespaces with_one_loopback_address env "TMPDIR=$room/with blank" dotnet test Swim.sln
}

with_one_loopback_address() {
    unshare --net bash -ec '
        ip link set lo up
        ip address add 127.0.0.1/32 dev lo
        ip address delete 127.0.0.1/8 dev lo
        exec "$@"' bash "$@"
}

stage_platforms() {
    step .ci/platforms
}

# These are the packages that publish.yml makes, with the tool for the systems that get no native code.
stage_release() {
    git clone -q . "$room/release"
    step dotnet pack "$room/release/Swim.sln" -p:PackForAllSystems=true -o "$room/portable"
    step dotnet tool install Swim.Cli --prerelease --source "$room/portable" --tool-path "$room/tool"
    step "$room/tool/swim" --version
}
