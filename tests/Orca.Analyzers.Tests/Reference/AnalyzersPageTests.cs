using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Orca.Analyzers;
using Orca.TestKit;

namespace Orca.Tests.Reference;

public sealed class AnalyzersPageTests
{
    [Fact]
    public void Rules_OfThePackage_AreWarningsAndOnThePage()
    {
        var rules = typeof(LoadTestAnalyzer).Assembly.GetTypes().Where(type => type.IsDefined(typeof(DiagnosticAnalyzerAttribute), false))
            .SelectMany(type => ((DiagnosticAnalyzer)Activator.CreateInstance(type)!).SupportedDiagnostics)
            .OrderBy(rule => rule.Id, StringComparer.Ordinal).ToList();
        var rows = rules.Select(rule => new[] { $"`{rule.Id}`", $"{rule.Title}.", GeneratedPage.FirstSentence($"{rule.Description}") });

        Assert.All(rules, rule => Assert.True(rule is { IsEnabledByDefault: true, DefaultSeverity: DiagnosticSeverity.Warning }, rule.Id));
        GeneratedPage.Check("reference/analyzers", ("Rules", GeneratedPage.Table(["Rule", "Problem", "What to do"], rows)));
    }
}
