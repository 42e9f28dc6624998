namespace Swim.Cli.Agent

open System.Net
open Swim.AspNetCore
open Swim.Cli
open Swim.Host

/// Keeps an agent without a key from other machines, unless its user has acknowledged the risk.
[<RequireQualifiedAccess>]
module Exposure =

    let private refuse (options: Options) (problem: string) (otherwise: string) : unit =
        let cure =
            if options.Wire.IsSome then
                "foca has no keys, so close the port to all but the members and type --acknowledge no-key"
            else
                "type --keys swim.keys with the cluster's key file; for a new cluster, (umask 077; swim keygen > swim.keys) makes one. "
                + "If the cluster already runs without a key, type --acknowledge no-key, or --keys swim.keys --encryption accepted"

        Fail.usage $"{problem}; {cure}. {otherwise}"

    /// Fails with exit code 2 if other machines could reach an agent that has no key, or if the agent could not reach its seeds for that reason.
    let check (options: Options) : unit =
        let isRemote (endPoint: IPEndPoint) = not (IPAddress.IsLoopback endPoint.Address)

        let remoteSeed =
            options.Seeds |> List.tryFind (fun seed -> not (Protection.IsLoopback seed.Host))

        let risk =
            "without a key, anyone who reaches this agent from another machine could join its cluster"

        if options.MustStayLocal then
            if isRemote options.Bind then
                refuse options risk $"To stay on this machine, type --bind 127.0.0.1:{options.Bind.Port}"

            if
                Option.exists isRemote options.Advertise
                || (options.AdvertiseWithin.IsSome && not options.HasBind)
            then
                refuse options risk "To stay on this machine, leave --advertise out"

            if remoteSeed.IsSome && not options.HasBind then
                refuse
                    options
                    $"without a key this agent listens only on loopback, from where it cannot join {remoteSeed.Value}"
                    $"If that seed is on this machine, type --bind {options.Bind}"
