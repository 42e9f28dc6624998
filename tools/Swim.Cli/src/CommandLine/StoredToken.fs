namespace Swim.Cli

open System
open System.IO
open System.Net
open Swim.AspNetCore

/// The files from which the commands of a user get the tokens of that user's agents. Another user may listen on any free port of the machine.
/// So a token belongs to one address, and lasts only while its agent listens there.
[<RequireQualifiedAccess>]
module StoredToken =

    let private folder () : string =
        let data =
            Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData,
                Environment.SpecialFolderOption.DoNotVerify
            )

        if not (Path.IsPathRooted data) then
            raise (DirectoryNotFoundException "this user has no home folder")

        Path.Combine(data, "swim", "tokens")

    let private pathOf (endPoint: IPEndPoint) : string =
        // Linux machines often share home folders, and each has its own loopback. The name of a Mac changes with its network.
        let machine = if OperatingSystem.IsLinux() then $"{Environment.MachineName}-" else ""
        let address = (string endPoint.Address).Replace(':', '_')
        Path.Combine(folder (), $"{machine}{address}-{endPoint.Port}")

    /// The paths for a dashboard that listens there. A dashboard on all addresses is reached through loopback.
    let private pathsOf (listener: IPEndPoint) : string list =
        let addresses =
            if listener.Address.Equals IPAddress.IPv6Any then
                [ IPAddress.Loopback; IPAddress.IPv6Loopback ]
            elif listener.Address.Equals IPAddress.Any then
                [ IPAddress.Loopback ]
            else
                [ listener.Address ]

        [ for address in addresses -> pathOf (IPEndPoint(address, listener.Port)) ]

    /// A home folder may be missing, read-only or full.
    let private attempt (work: unit -> 'T) : Result<'T, string> =
        try
            Ok(work ())
        with
        | :? IOException
        | :? UnauthorizedAccessException as error -> Error(error.Message.TrimEnd '.')

    /// Stores the token of a dashboard and returns its file, or says why that failed. The caller must listen at the endpoint, which makes it the only writer.
    let save (listener: IPEndPoint) (token: string) : Result<string, string> =
        attempt (fun () ->
            PrivateFile.createFolder (folder ())

            for path in pathsOf listener do
                File.Delete path
                PrivateFile.create path token

            List.head (pathsOf listener))

    /// Deletes the token of a dashboard. The caller must still listen at the endpoint, or the file may belong to the next agent.
    let delete (listener: IPEndPoint) : unit =
        attempt (fun () -> pathsOf listener |> List.iter File.Delete) |> ignore

    /// The token for a URL on loopback, and the URL with the exact address of the token's agent.
    /// The name localhost stands for two addresses, and another user may listen at the second.
    let find (url: Uri) : (Uri * string) option =
        let addresses =
            match IPAddress.TryParse url.DnsSafeHost with
            | _ when url.Scheme <> Uri.UriSchemeHttp -> []
            | true, NonNull address when address.Equals IPAddress.Any -> [ IPAddress.Loopback ]
            | true, NonNull address when address.Equals IPAddress.IPv6Any -> [ IPAddress.IPv6Loopback ]
            | true, NonNull address -> List.filter IPAddress.IsLoopback [ address ]
            | _ when Protection.IsLoopback url.Host -> [ IPAddress.Loopback; IPAddress.IPv6Loopback ]
            | _ -> []

        addresses
        |> List.tryPick (fun address ->
            let endPoint = IPEndPoint(address, url.Port)

            attempt (fun () -> File.ReadAllText(pathOf endPoint))
            |> Result.toOption
            |> Option.filter (fun token -> token <> "" && Seq.forall Char.IsAsciiHexDigit token)
            |> Option.map (fun token -> Uri $"http://{endPoint}{url.AbsolutePath}", token))
