namespace Orca;

/// <summary>How cultures write numbers and dates.</summary>
/// <remarks>Drones may run without .NET's culture data, and must read a file as the author's machine does.</remarks>
internal static class DataCultures
{
    // A language alone stands for its first entry.
    public static readonly (string Name, Notation Notation)[] All =
    [
        .. Group(
            new(DecimalComma: Evidence.Yes, DayFirst: Evidence.Yes),
            "bg-BG ca-ES cs-CZ da-DK de-DE de-AT el-GR es-ES es-AR es-CL es-CO et-EE fi-FI fr-FR fr-BE fr-CA hr-HR hu-HU id-ID is-IS it-IT lt-LT lv-LV "
            + "nb-NO nl-NL nl-BE pl-PL pt-BR pt-PT ro-RO ru-RU sk-SK sl-SI sv-SE tr-TR uk-UA vi-VN"),
        .. Group(new(DecimalComma: Evidence.No, DayFirst: Evidence.No, DottedMonthFirst: Evidence.Yes), "en-US en-PH ja-JP ko-KR zh-CN zh-TW"),
        .. Group(new(DecimalComma: Evidence.No, DayFirst: Evidence.Yes), "de-CH en-GB en-AU en-IE en-IN en-NZ en-SG es-MX he-IL hi-IN it-CH ms-MY"),
    ];

    public static Notation? Find(string name) => All
        .Where(culture => $"{culture.Name}-".StartsWith($"{name.Replace('_', '-')}-", StringComparison.OrdinalIgnoreCase))
        .Select(culture => (Notation?)culture.Notation)
        .FirstOrDefault();

    private static IEnumerable<(string, Notation)> Group(Notation notation, string names) => names.Split(' ').Select(name => (name, notation));
}
