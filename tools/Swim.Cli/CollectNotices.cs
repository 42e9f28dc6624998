// MSBuild compiles this file for .NET Standard 2.0, when Notices.targets first needs it.
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>Writes one file with the copyright, the licence and the notices of each package that the assets come from.</summary>
public sealed class CollectNotices : Microsoft.Build.Utilities.Task
{
    private static readonly Regex NoticeName = new Regex(
        "^(licen[cs]e|copying|notice|third.?party.?notice)",
        RegexOptions.IgnoreCase
    );
    private static readonly string Rule = new string('=', 80);

    [Required]
    public ITaskItem[] Assets { get; set; }

    [Required]
    public string OutputFile { get; set; }

    public override bool Execute()
    {
        var output = new StringBuilder(
            "The tool swim contains the following packages, under their own licences.\n"
        );
        var notices = new List<(string Package, string Text)>();

        foreach (var package in Assets.GroupBy(NameOf).OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            var folder = FolderOf(package.First());
            var fields = FieldsOf(folder);
            var files = Directory
                .GetFiles(folder)
                .Where(file => NoticeName.IsMatch(Path.GetFileName(file)))
                .ToList();
            var licence = Field(fields, "license");

            if (
                fields.Any(field =>
                    field.Name.LocalName == "license" && (string)field.Attribute("type") == "file"
                )
            )
            {
                files.Add(Path.Combine(folder, licence.Replace('\\', '/')));
                licence = null;
            }

            var terms =
                $"{licence} {(licence is null && files.Count > 0 ? "see below" : Field(fields, "licenseUrl"))}".Trim();

            if (terms.Length == 0)
            {
                Log.LogError($"The package {package.Key} names no licence, so the tool cannot include it.");
            }

            output.Append($"\n{package.Key}\n");
            output.Append($"  Authors: {Field(fields, "authors") ?? "not named"}\n");
            output.Append($"  Copyright: {Field(fields, "copyright") ?? "the authors"}\n");
            output.Append($"  Licence: {terms}\n");
            notices.AddRange(
                files
                    .Distinct()
                    .OrderBy(file => file, StringComparer.Ordinal)
                    .Select(file => (package.Key, TextOf(file)))
            );
        }

        // The packages of one maker often have the same long text.
        foreach (var same in notices.GroupBy(notice => notice.Text, notice => notice.Package))
        {
            output.Append($"\n{Rule}\n{string.Join("\n", same)}\n{Rule}\n\n{same.Key}\n");
        }

        File.WriteAllText(OutputFile, output.ToString());
        return !Log.HasLoggedErrors;
    }

    private static string NameOf(ITaskItem asset) =>
        $"{asset.GetMetadata("NuGetPackageId")} {asset.GetMetadata("NuGetPackageVersion")}";

    /// <summary>Returns the folder of an asset's package. Both NuGet's cache and the SDK name that folder after the package's version.</summary>
    private static string FolderOf(ITaskItem asset)
    {
        var folder = Directory.GetParent(asset.ItemSpec);

        while (
            !folder.Name.Equals(asset.GetMetadata("NuGetPackageVersion"), StringComparison.OrdinalIgnoreCase)
        )
        {
            folder = folder.Parent
                ?? throw new DirectoryNotFoundException($"{asset} is in no package's folder.");
        }

        return folder.FullName;
    }

    private static List<XElement> FieldsOf(string folder) =>
        Directory
            .GetFiles(folder, "*.nuspec")
            .SelectMany(file => XElement.Load(file).Elements().Elements())
            .ToList();

    private static string Field(List<XElement> fields, string name) =>
        fields.Find(field => field.Name.LocalName == name)?.Value;

    private static string TextOf(string file) => File.ReadAllText(file).Replace("\r\n", "\n").Trim();
}
