using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Swim.Host;

/// <summary>Judges a name in Swim's section of the configuration that is not a setting. The name may be a typing error, or belong to the program.</summary>
internal static partial class UnknownSettings
{
    // The names that the tool, the node's options and other systems use for a setting. They are too different to be found as typing errors.
    private static readonly Dictionary<string, string> OtherNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Join"] = "Seeds",
        ["Peers"] = "Seeds",
        ["Port"] = "Bind",
        ["BindEndPoint"] = "Bind",
        ["AdvertiseEndPoint"] = "Advertise",
        ["AdvertiseWithin"] = "Advertise",
        ["MembersPath"] = "MembersFile",
        ["Config"] = "Preset",
        ["EncryptionKey"] = "Keys",
    };

    /// <summary>The problem of an unknown name. Its message leaves out the value, which may be a key.</summary>
    public static SettingProblem Judge(IConfigurationSection setting, IEnumerable<string> known)
    {
        var meant = KeySettingMeant(setting);
        var nearest =
            meant ?? OtherNames.GetValueOrDefault(setting.Key) ?? Spelling.Nearest(setting.Key, known);
        var advice =
            meant is null && OptionsInCode.AdviceFor(setting) is { } inCode ? inCode
            : nearest is null ? $"Write one of {string.Join(", ", known)}."
            : $"Did you mean {nearest}?";

        return new SettingProblem(
            setting.Key,
            $"{setting.Path} is not a setting. {advice} If your own code reads it, list it in IgnoredSettings.",
            meant is null ? SettingSeverity.Warning : SettingSeverity.ErrorWithoutKeys
        );
    }

    /// <summary>Whether a value says "no" in one of the usual ways.</summary>
    public static bool IsOff(string? value) =>
        value?.Trim().ToUpperInvariant() is "FALSE" or "OFF" or "NO" or "0" or "NONE" or "DISABLED";

    /// <summary>Whether any value at this name or below it is neither empty nor a "no".</summary>
    public static bool AsksForAnything(IConfigurationSection setting) => ValuesOf(setting).Count > 0;

    /// <summary>The text with each key replaced, because a key in the wrong setting must not reach the log.</summary>
    public static string WithoutKeys(string text) => KeyText().Replace(text, "(a key)");

    /// <summary>
    /// Returns the encryption setting that this name was probably meant to be; null if there is none. The match is stricter than for the suggestion of the
    /// nearest name, because a program with a setting of its own, such as <c>KeyPrefix</c> or <c>KeySize</c>, must still start.
    /// </summary>
    private static string? KeySettingMeant(IConfigurationSection setting)
    {
        var name = Spelling.Plain(setting.Key);
        var values = ValuesOf(setting);
        var isNumber = values.TrueForAll(value => long.TryParse(value, out _));

        return setting switch
        {
            _ when values.Count == 0 => null,
            _ when !isNumber && (Spelling.IsWithin(2, name, "KeysFile") || NameOfKeysFile().IsMatch(name)) =>
                "KeysFile",
            _ when Spelling.IsWithin(1, name, "Keys") && values.Exists(MayBeKeyOrPath) => "Keys",
            _ when NameOfKeys().IsMatch(name) && values.Exists(KeyText().IsMatch) => "Keys",
            _ when Spelling.IsWithin(2, name, "Encryption") || NameOfEncryption().IsMatch(name) =>
                "Encryption",
            _ => setting
                .GetChildren()
                .Select<IConfigurationSection, string?>(
                    NameOfSecurity().IsMatch(name) ? KeySettingMeant : MisplacedKeySetting
                )
                .FirstOrDefault(meant => meant is not null),
        };
    }

    /// <summary>
    /// Returns the encryption setting that was put below an unrelated section; null if there is none. Only an exact name with a fitting value matches.
    /// </summary>
    private static string? MisplacedKeySetting(IConfigurationSection setting) =>
        (Spelling.Plain(setting.Key), ValuesOf(setting)) switch
        {
            ("KEYSFILE", [_]) => "KeysFile",
            ("KEYS", var values) when values.Exists(KeyText().IsMatch) => "Keys",
            ("ENCRYPTION", [var value])
                when Enum.GetNames<SwimEncryption>().Contains(value, StringComparer.OrdinalIgnoreCase) =>
                "Encryption",
            _ => null,
        };

    /// <summary>The values at a name and below it, without those that are empty or say "no".</summary>
    private static List<string> ValuesOf(IConfigurationSection setting) =>
        [
            .. setting
                .AsEnumerable()
                .Select(entry => entry.Value?.Trim() ?? "")
                .Where(value => value.Length > 0 && !IsOff(value)),
        ];

    // A plain word, as in Key=orders, is the program's own.
    private static bool MayBeKeyOrPath(string value) =>
        value.Length >= 16 || value.AsSpan().ContainsAny("./\\$");

    [GeneratedRegex("[A-Za-z0-9+/]{43}=")]
    private static partial Regex KeyText();

    [GeneratedRegex("^((CLUSTER|GOSSIP|ENCRYPTION|SECRET|SHARED)?KEY(S|RING)?(FILE.*|PATH|DIR)|FILEKEYS?)$")]
    private static partial Regex NameOfKeysFile();

    [GeneratedRegex(
        "^((CLUSTER|GOSSIP|ENCRYPT|ENCRYPTION|MASTER|PRIMARY|SECRET|SHARED|SWIM)?KEY(S|RING)?|(SHARED)?SECRETS?|ENCRYPT)$"
    )]
    private static partial Regex NameOfKeys();

    [GeneratedRegex(
        "^(ENCRYPT(ED)?|(USE|ENABLE|REQUIRE)ENCRYPTION|ENCRYPTION(MODE|ENABLED|REQUIRED|KEYS?))$"
    )]
    private static partial Regex NameOfEncryption();

    [GeneratedRegex("^(SECURITY|GOSSIP|CLUSTER|CRYPTO)$")]
    private static partial Regex NameOfSecurity();
}
