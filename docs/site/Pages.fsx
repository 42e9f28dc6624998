/// Copies the pages of the repository for docfx, and gives each link a target within the site.
module Pages

#load "Files.fsx"

open System.Collections.Generic
open System.IO
open System.Text.RegularExpressions
open Files

let private toc = read $"{__SOURCE_DIRECTORY__}/toc.yml"

let private hrefInToc = @"(?<=href: )\S+"

let private readmeOf package = $"{package.Folder}/README.md"

let private inNavigation =
    Set [ for href in Regex.Matches(toc, hrefInToc) -> href.Value ]
    + Set(List.map readmeOf packages)

let private isPicture (path: string) = Regex.IsMatch(path, @"\.(png|svg)$")

/// Where a file or folder of the repository is among the pages for docfx.
let private placeOf (path: string) =
    match packages |> List.tryFind (fun package -> readmeOf package = path) with
    | Some package -> $"api/packages/{package.Name}.md"
    | None when path = "README.md" -> "index.md"
    | None when path.EndsWith ".md" || isPicture path -> path
    // docfx skips names that begin with a dot.
    | None -> "source/" + Regex.Replace(path, @"(?<=^|/)\.", "_") + ".md"

/// The file or folder at a full path, if the repository has it. A folder stands for its README, as on GitHub.
let private existing (fullPath: string) =
    [ $"{fullPath}/README.md"; fullPath ]
    |> List.tryFind Path.Exists
    |> Option.map (fun path -> (relative root path).TrimEnd '/')
    |> Option.filter (fun path -> not (path.StartsWith ".."))

// Code blocks are matched so that nothing within them is taken for a link.
let private markup =
    @"(?ms)^ *```.*?^ *```"
    + @"|(?<text>\[(?:[^\[\]]|\[[^\[\]]*\])*\])\((?<target>[^)\s#]*)(?<anchor>#[^)\s]*)?\)"
    + @"|`(?<code>[^`]+)`"
    + "|(?<=<(?:img|source) [^>]*src(?:set)?=\")(?<picture>[^\"]+)"

/// Rewrites the links of a page, and passes each target to `reach`. A link without a target stays, so that docfx reports it.
let private withSiteLinks (reach: string -> unit) (page: string) =
    let folder = Path.GetDirectoryName $"{root}/{page}"

    let href path =
        reach path
        relative (Path.GetDirectoryName $"{work}/{placeOf page}") $"{work}/{placeOf path}"

    read $"{root}/{page}"
    |> replace markup (fun found ->
        let group (name: string) = found.Groups[name].Value

        let link =
            if group "target" <> "" then
                existing $"""{folder}/{group "target"}"""
                |> Option.map (fun path -> $"""{group "text"}({href path}{group "anchor"})""")
            elif group "picture" <> "" then
                existing $"""{folder}/{group "picture"}""" |> Option.map href
            elif (group "code").Contains '/' then
                // The README of a package names pages without links, because NuGet shows it without the repository.
                [ group "code"; $"""{group "code"}/README.md""" ]
                |> List.tryFind (fun path -> inNavigation.Contains path && path <> page)
                |> Option.map (fun path -> $"[{found.Value}]({href path})")
            else
                None

        defaultArg link found.Value)

let private languageOf (path: string) =
    match Path.GetExtension(path).TrimStart '.' with
    | "cs"
    | "fs"
    | "js"
    | "cjs"
    | "json"
    | "yaml"
    | "yml" as extension -> extension
    | "fsx" -> "fs"
    | "csproj"
    | "fsproj"
    | "props"
    | "targets" -> "xml"
    | "service" -> "ini"
    | _ -> "text"

/// A page that shows a source file, or lists a folder. The repository has no public address to link to instead.
let private sourcePage (path: string) =
    let fullPath = $"{root}/{path}"

    let content =
        if File.Exists fullPath then
            $"This is a file of the repository.\n\n`````{languageOf path}\n{(read fullPath).TrimEnd()}\n`````"
        else
            Directory.GetFileSystemEntries fullPath
            |> Seq.map (relative fullPath)
            |> Seq.except [ "bin"; "obj"; "node_modules" ]
            |> Seq.sort
            |> Seq.map (fun name -> $"- `{name}`")
            |> String.concat "\n"
            |> (+) "This folder of the repository contains:\n\n"

    $"---\n_disableToc: true\n_disableAffix: true\n_disableBreadcrumb: true\n_noindex: true\n---\n# {path}\n\n{content}\n"

/// Writes the pages of the navigation and everything that they link to. Returns the faults of the navigation.
let prepare () =
    let reached = HashSet<string>()

    let rec reach (path: string) =
        if reached.Add path then
            let target = $"{work}/pages/{placeOf path}"

            if isPicture path then copy $"{root}/{path}" target
            elif path.EndsWith ".md" then write target (withSiteLinks reach path)
            else write target (sourcePage path)

    let present, absent = inNavigation |> Set.partition (fun page -> File.Exists $"{root}/{page}")
    Seq.iter reach present
    filesBelow $"{root}/docs" "*.md" |> Seq.iter (relative root >> reach)
    List.iter reach [ "assets/icon.svg"; "assets/icon.png" ]

    write $"{work}/pages/docs/toc.yml" (toc |> replace hrefInToc (fun href -> $"../{placeOf href.Value}"))

    write
        $"{work}/pages/toc.yml"
        "- { name: Manual, href: docs/, topicHref: docs/how-it-works.md }\n- { name: API reference, href: api/ }\n"

    [
        for page in absent do
            $"docs/site/toc.yml names {page}, which does not exist."
        for page in reached do
            if page.EndsWith ".md" && not (inNavigation.Contains page) then
                $"{page} is not in the navigation. Add it to docs/site/toc.yml."
    ]
