/// Prepares the assemblies for `docfx metadata`, and arranges its result by package.
module Reference

#load "Files.fsx"

open System.Collections.Generic
open System.IO
open System.Net
open System.Text.Json
open System.Text.Json.Nodes
open System.Text.RegularExpressions
open System.Xml.Linq
open Files

let private assemblies = $"{work}/assemblies"
let private api = $"{work}/pages/api"

let private builtFile package extension =
    $"{root}/{package.Folder}/bin/Debug/net11.0/{package.Name}.{extension}"

/// The assemblies of the NuGet packages that a library is compiled against. The build of a library does not copy them.
let private dependenciesOf package =
    let assets = JsonNode.Parse(read $"{root}/{package.Folder}/obj/project.assets.json")

    let names (node: JsonNode) =
        if isNull node then [] else [ for property in node.AsObject() -> property.Key ]

    let target = assets.["targets"].AsObject() |> Seq.head |> _.Value

    [
        for library in names target do
            for file in names target.[library].["compile"] do
                for folder in names assets.["packageFolders"] do
                    let path = Path.Combine(folder, library.ToLowerInvariant(), file)

                    if path.EndsWith ".dll" && File.Exists path then
                        path
    ]

/// With `inheritdoc`, an editor inherits only the parts that a comment lacks. docfx inherits all, and warns of duplicates.
let private inheritOnlyMissingParts (comments: XDocument) =
    for inheritdoc in comments.Descendants "member" |> Seq.collect _.Elements("inheritdoc") do
        let ownParts =
            [
                for part in inheritdoc.Parent.Elements() do
                    match part.Name.LocalName with
                    | "param"
                    | "typeparam" -> $"""self::{part.Name}[@name='{part.Attribute("name").Value}']"""
                    | "summary"
                    | "remarks"
                    | "returns" -> $"self::{part.Name}"
                    | _ -> ()
            ]

        if not ownParts.IsEmpty && isNull (inheritdoc.Attribute "path") then
            inheritdoc.SetAttributeValue("path", $"""/*[not({String.concat " or " ownParts})]""")

let private commentsOf package = XDocument.Load(builtFile package "xml", LoadOptions.PreserveWhitespace)

/// Copies the libraries and their dependencies into one folder, where docfx finds them. Returns the libraries that are not built.
let prepare () =
    let built, missing =
        packages |> List.partition (fun package -> File.Exists(builtFile package "xml"))

    for dependency in built |> List.collect dependenciesOf |> List.distinct do
        copy dependency $"{assemblies}/{Path.GetFileName dependency}"

    for package in built do
        copy (builtFile package "dll") $"{assemblies}/{package.Name}.dll"
        let comments = commentsOf package
        inheritOnlyMissingParts comments
        comments.Save $"{assemblies}/{package.Name}.xml"

    [
        for package in missing -> $"{package.Name} is not built. Run docs/build without --no-build."
    ]

let rec private htmlOf (node: XNode) =
    match node with
    | :? XElement as element ->
        let text = element.Nodes() |> Seq.map htmlOf |> String.concat ""

        match Seq.tryHead (element.Attributes()) with
        | Some reference when text = "" ->
            $"""<code>{find @"(\w+)(?:`+\d+)?(?:\(.*)?$" reference.Value}</code>"""
        | _ when element.Name.LocalName = "c" -> $"<code>{text}</code>"
        | _ -> text
    // The comments of the core mark code as Markdown does.
    | :? XText as text -> Regex.Replace(WebUtility.HtmlEncode text.Value, "`([^`]+)`", "<code>$1</code>")
    | _ -> ""

/// The summaries of all libraries as one line of HTML each, by the ID of the comment without its prefix, such as `T:`.
let private readSummaries () =
    dict
        [
            for package in packages do
                for summary in (commentsOf package).Descendants "summary" do
                    summary.Parent.Attribute("name").Value.Substring 2,
                    Regex.Replace(htmlOf summary, @"\s+", " ").Trim()
        ]

/// A namespace, type or member in the YAML that docfx wrote.
type private Item =
    {
        Uid: string
        Name: string
        Kind: string
        Package: string
        Summary: string
        /// The type that an extension method extends. It is empty for other items.
        Extends: string
    }

// An item reaches to the next line that is not indented. The references at the end of a file have no `id`.
let private itemInYaml = @"(?m)^- uid: .*\n  commentId: .*\n  id: .*\n(?:(?: .*)?\n)*"

let private field (name: string) (yaml: string) = (find $@"(?m)^  {name}: (.*)" yaml).Trim('\'', '"')

/// The F# compiler files the comments of constants, union cases and their fields under other IDs than those
/// of their compiled form.
let private fSharpSummary (summaries: IDictionary<string, string>) (id: string) =
    // A field of a struct union is compiled as `Union.field`, but documented as `Union.Case.field`.
    let asFieldOfCase () =
        summaries
        |> Seq.tryFind (fun entry -> Regex.Replace(entry.Key, @"\.\w+(\.[a-z]\w*)$", "$1") = id)
        |> Option.map _.Value

    match summaries.TryGetValue(Regex.Replace(id, @"\.New(\w+)\(.*", ".$1")) with
    | true, summary -> Some summary
    | _ when Regex.IsMatch(id, @"\.[a-z]\w*$") -> asFieldOfCase ()
    | _ -> None

/// The default constructor of a C# class and the constructor of an F# record are generated without a comment.
let private constructorSummary (id: string) =
    match find @"(\w+)(?:`\d+)?\.#ctor" id with
    | "" -> None
    | name when id.EndsWith "#ctor" -> Some $"Creates an instance of <code>{name}</code> with default values."
    | name -> Some $"Creates an instance of <code>{name}</code> from the values of its properties."

let private withMissingSummary (summaries: IDictionary<string, string>) (yaml: string) =
    let id = (field "commentId" yaml).Substring 2

    if field "summary" yaml <> "" then
        yaml
    else
        match fSharpSummary summaries id |> Option.orElse (constructorSummary id) with
        | Some summary -> $"{yaml}  summary: {JsonSerializer.Serialize summary}\n"
        | None -> yaml

let private itemOf (summaryOf: string -> string) (yaml: string) =
    {
        Uid = find "^- uid: (.*)" yaml
        Name = field "name" yaml
        Kind = field "type" yaml
        Package = find @"(?m)^  assemblies:\n  - (.*)" yaml
        Summary = summaryOf ((field "commentId" yaml).Substring 2) |> find @"^(.*?(?:\.(?= [A-Z<])|$))"
        Extends = find @"public static .*?\(this (?:in )?([\w.]+(?:<.*?>)?)" yaml
    }

let private link (text: string) item =
    $"<xref uid=\"{WebUtility.HtmlEncode item.Uid}\" text=\"{WebUtility.HtmlEncode text}\"/>"

let private section (heading: string) (entries: (string * string) list) =
    if entries.IsEmpty then
        ""
    else
        let rows = [ for term, summary in entries -> $"<dt>{term}</dt><dd>{summary}</dd>\n" ]
        $"\n## {heading}\n\n<dl class=\"contents\">\n" + String.concat "" rows + "</dl>\n"

/// The lists that follow the README of a package. Overloads of an extension method share an entry.
let private contents (types: Item list) (members: Item list) =
    let methods =
        members
        |> List.filter (fun item -> item.Extends <> "")
        |> List.groupBy (fun item -> find @"^(\w+)" item.Name, item.Extends)
        |> List.sortBy fst

    section
        "Extension methods"
        [
            for (name, extends), overloads in methods do
                let first =
                    overloads
                    |> List.tryFind (fun item -> item.Summary <> "")
                    |> Option.defaultValue overloads.Head

                $"{link name first} <small>on {WebUtility.HtmlEncode extends}</small>", first.Summary
        ]
    + section "Types" [ for item in types -> link item.Name item, item.Summary ]

let private overview =
    "# API reference\n\n"
    + "The page of each package begins with its README, and then lists its extension methods and types. Most web applications need only "
    + "[Swim.Web](packages/Swim.Web.md), which brings the other packages that they usually use. `AddSwim()` and "
    + "<xref:Swim.Host.ISwimCluster> are in [Swim.Host](packages/Swim.Host.md).\n\n"
    + "| package | what it is for |\n| --- | --- |\n"
    + String.concat
        ""
        [
            for package in packages ->
                $"| [{package.Name}](packages/{package.Name}.md) | {package.Description} |\n"
        ]

/// docfx shows a link to a member with its parameters and without its type. This shows `Type.Member`, or `Member` on the type's page.
let private nameLinksToMembers (files: Item list list) =
    let withoutParameters (item: Item) = find @"^([^<(]*)" item.Name

    let members =
        dict
            [
                for items in files do
                    for item in items.Tail -> item.Uid, (items.Head, item)
            ]

    for file in filesBelow api "*.yml" do
        let yaml = read file
        let page = find @"(?m)^- uid: (.*)" yaml

        yaml
        |> replace "(?<=<xref href=\\\\?\")[^\"\\\\?]+" (fun uid ->
            match members.TryGetValue(WebUtility.UrlDecode uid.Value) with
            | true, (owner, item) when owner.Uid = page || item.Kind = "Constructor" ->
                $"{uid}?text={withoutParameters item}"
            | true, (owner, item) -> $"{uid}?text={withoutParameters owner}.{withoutParameters item}"
            | _ -> uid.Value)
        |> write file

/// docfx lists only the extension methods from a type's own package. This adds the others, such as `AddClusterCache` of `ISwimBuilder`.
let private addExtensionsOfOtherPackages (members: Item list) (file: string) (items: Item list) =
    let extended = items.Head

    let others =
        members
        |> List.filter (fun item -> item.Extends = extended.Name && item.Package <> extended.Package)

    let lines prefix = String.concat "" [ for item in others -> $"{prefix}{item.Uid}\n" ]
    let key = "  extensionMethods:\n"

    let withOthers (item: Match) =
        let yaml = if item.Value.Contains key then item.Value else item.Value + key
        yaml.Replace(key, key + lines "  - ")

    if not others.IsEmpty then
        Regex(itemInYaml).Replace(read file, withOthers, 1)
        |> replace "(?m)^references:\n" (fun references -> references.Value + lines "- uid: ")
        |> write file

/// Replaces docfx's navigation by namespace with one by package, because several packages share a namespace.
let arrange () =
    let summaries = readSummaries ()
    let summaryOf id = if summaries.ContainsKey id then summaries[id] else ""
    File.Delete $"{api}/toc.yml"

    let paths = List.ofArray (filesBelow api "*.yml")

    // The first item of a file is its namespace or type, and the others are members.
    let files =
        [
            for file in paths do
                let yaml = read file |> replace itemInYaml (_.Value >> withMissingSummary summaries)
                write file yaml
                [ for item in Regex.Matches(yaml, itemInYaml) -> itemOf summaryOf item.Value ]
        ]

    let members = List.collect List.tail files
    nameLinksToMembers files
    List.iter2 (addExtensionsOfOtherPackages members) paths files

    let namespaces, types =
        files
        |> List.map List.head
        |> List.sortBy _.Name.ToUpperInvariant()
        |> List.partition (fun item -> item.Kind = "Namespace")

    let inPackage (package: Package) = List.filter (fun item -> item.Package = package.Name)
    let entries items = [ for item in items -> {| name = item.Name; uid = item.Uid |} ]

    for package in packages do
        let lists = contents (inPackage package types) (inPackage package members)

        File.AppendAllText($"{api}/packages/{package.Name}.md", lists)

    let toc: obj list =
        [
            {| name = "Packages"; href = "index.md" |}
            for package in packages do
                {|
                    name = package.Name
                    href = $"packages/{package.Name}.md"
                    items = entries (inPackage package types)
                |}
            {| name = "Namespaces"; items = entries namespaces |}
        ]

    write $"{api}/index.md" overview
    write $"{api}/toc.yml" (JsonSerializer.Serialize toc) // JSON is YAML.
