namespace Swim.Cli

open System
open System.IO

/// Files that only their user can read. On Windows a file has the permissions of its folder.
[<RequireQualifiedAccess>]
module PrivateFile =

    /// Creates a new file, which is private from its first moment.
    let create (path: string) (text: string) : unit =
        let options = FileStreamOptions(Mode = FileMode.CreateNew, Access = FileAccess.Write)

        if not (OperatingSystem.IsWindows()) then
            options.UnixCreateMode <- UnixFileMode.UserRead ||| UnixFileMode.UserWrite

        use writer = new StreamWriter(path, options)
        writer.Write text

    /// Creates a private folder, or makes an existing folder private.
    let createFolder (path: string) : unit =
        if OperatingSystem.IsWindows() then
            Directory.CreateDirectory path |> ignore
        else
            let mode = UnixFileMode.UserRead ||| UnixFileMode.UserWrite ||| UnixFileMode.UserExecute
            Directory.CreateDirectory(path, mode).UnixFileMode <- mode
