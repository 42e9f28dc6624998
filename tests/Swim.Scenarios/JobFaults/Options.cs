using System.Globalization;

namespace Swim.Scenarios.JobFaults;

/// <summary>What the command line asks for.</summary>
internal sealed record Options
{
    public static string Usage =>
        $"""
            usage: Swim.Scenarios job-faults [--sizes N,...] [--faults NAME,...] [--seconds N] [--rounds N]
                       [--modes MODE,...] [--witness off,on] [--processes N] [--logs FOLDER] [--json]

            Takes clusters of real processes through faults, and checks the leases of their jobs (R22).
            It needs Linux, root, iproute2 and nftables. No packet leaves its own network namespace.
            The exit code is 1 for a violation, and 2 if it cannot run.
            If SWIM_TRACES names a folder, it writes the steps of the leases there, for tla/check --traces.

              --sizes      members of a cluster, from 2 to 30 (2,3,5,12)
              --faults     some of the faults below (those of the first list)
              --modes      default, strict or both; strict members have StrictGuarantees (default)
              --witness    off, on or both; the witness is a SQLite file that no fault cuts off (off)
              --seconds    length of the faults that last over 8 s, from 6 to 90 (as below)
              --rounds     how often each size, mode and witness has each fault (1)
              --processes  how many members run side by side, with at least a cluster of each size (11 a core)
              --logs       keeps the histories there (a temporary folder, kept after a violation)
              --json       prints each trial as JSON in place of the table

            {ListOf(Fault.Usual)}

            These faults run only if --faults names them:

            {ListOf(HardCases.Faults)}
            """;

    public int[] Sizes { get; private init; } = [2, 3, 5, 12];

    public Fault[] Faults { get; private init; } = Fault.Usual;

    public Mode[] Modes { get; private init; } = [Mode.Default];

    public bool[] Witnesses { get; private init; } = [false];

    public IEnumerable<Setup> Setups =>
        from mode in Modes
        from hasWitness in Witnesses
        from size in Sizes
        select new Setup(size, mode, hasWitness);

    public int? Seconds { get; private init; }

    public int Rounds { get; private init; } = 1;

    /// <summary>Limits how many members run at once. With twice as many, the members run late, so that the times would measure the machine.</summary>
    public int Processes { get; private init; } = 11 * Environment.ProcessorCount;

    public string? Logs { get; private init; }

    public bool Json { get; private init; }

    public static Options Parse(string[] arguments) =>
        arguments switch
        {
            [] => new Options(),
            ["--json", .. var rest] => Parse(rest) with { Json = true },
            ["--sizes", var list, .. var rest] => Parse(rest) with
            {
                Sizes = [.. list.Split(',').Select(size => Number("--sizes", size, 2, 30)).Distinct()],
            },
            ["--faults", var list, .. var rest] => Parse(rest) with
            {
                Faults = [.. list.Split(',').Select(FaultNamed)],
            },
            ["--modes", var list, .. var rest] => Parse(rest) with
            {
                Modes = Choices("--modes", list, ("default", Mode.Default), ("strict", Mode.Strict)),
            },
            ["--witness", var list, .. var rest] => Parse(rest) with
            {
                Witnesses = Choices("--witness", list, ("off", false), ("on", true)),
            },
            ["--seconds", var text, .. var rest] => Parse(rest) with
            {
                Seconds = Number("--seconds", text, 6, 90),
            },
            ["--rounds", var text, .. var rest] => Parse(rest) with
            {
                Rounds = Number("--rounds", text, 1, 1000),
            },
            ["--processes", var text, .. var rest] => Parse(rest) with
            {
                Processes = Number("--processes", text, 2, 200),
            },
            ["--logs", { Length: > 0 } folder, .. var rest] => Parse(rest) with { Logs = folder },
            _ => throw new CannotRunException(
                $"'{arguments[0]}' is no option, or lacks its value.\n\n{Usage}"
            ),
        };

    private static string ListOf(Fault[] faults) =>
        string.Join('\n', faults.Select(fault => $"  {fault.Name, -21}{fault.Description}"));

    private static T[] Choices<T>(
        string option,
        string list,
        (string Name, T Value) one,
        (string Name, T Value) other
    ) =>
        [
            .. list.Split(',')
                .Distinct()
                .Select(name =>
                    name == one.Name ? one.Value
                    : name == other.Name ? other.Value
                    : throw new CannotRunException(
                        $"{option} takes {one.Name}, {other.Name} or both, but got '{name}'."
                    )
                ),
        ];

    private static int Number(string option, string text, int least, int most) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number
            : throw new CannotRunException(
                $"{option} takes a number from {least} to {most}, but got '{text}'."
            );

    private static Fault FaultNamed(string name) =>
        Array.Find(Fault.All, fault => fault.Name == name)
        ?? throw new CannotRunException(
            $"There is no fault '{name}'. Choose from {string.Join(", ", Fault.All.Select(fault => fault.Name))}."
        );
}
