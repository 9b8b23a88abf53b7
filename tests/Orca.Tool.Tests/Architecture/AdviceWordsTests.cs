using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Architecture;

/// <summary>Advice that names C# or a key of the plan needs other words for a URL or a .http file.</summary>
public sealed partial class AdviceWordsTests
{
    // Only a test with think time, polling, feeds, pages, messages, or its own clients gets these.
    private static readonly string[] OnlyForCode =
    [
        "avoid-blocking", "finish-polling", "listen-with-poll", "provide-rows", "raise-grace", "raise-max-users",
        "until", "warm-up-clients",
    ];

    private static readonly List<(string Code, string Text, string[] Others)> All = [.. FindAdvice()];

    [Fact]
    public void Advice_InTheWordsOfCode_HasOtherWordsWithoutCode() => Assert.Equal(
        OnlyForCode,
        All.Where(advice => NamesCode(advice.Text) && advice.Others.Length == 0).Select(advice => advice.Code).Distinct().Order());

    [Fact]
    public void Advice_WithoutCode_NamesNoCode() => Assert.DoesNotContain(All.SelectMany(advice => advice.Others), NamesCode);

    [Fact]
    public async Task Advice_EachSetting_IsAccepted()
    {
        using var folder = new TempFolder();
        var settings = Sources().SelectMany(source => Setting().Matches(source)).Select(match => match.Groups[1].Value)
            .Select(
                text => text.Replace("{_load.Name}", "requests").Replace("=TIME", "=90s").Replace("=N", "=50").Replace("=FILE", "=a.pem"))
            .Select(text => text.Replace("IP,IP", "127.0.0.1,127.0.0.2")).Where(text => !text.Contains('{')).Distinct().ToList();
        folder.Write("a.http", "GET http://localhost:1/");

        var ended = await OrcaHere.RunAsync(folder.Path, ["validate", "a.http", .. settings.SelectMany(text => new[] { "--set", text })]);

        Assert.True(settings.Count > 10 && ended.ExitCode == ExitCode.Passed, $"{string.Join(' ', settings)}\n{ended}");
    }

    private static bool NamesCode(string text) => CodeWord().IsMatch(text) || (PlanKey().IsMatch(text) && !text.Contains("--set "));

    private static IEnumerable<string> Sources() =>
        Directory.GetFiles(Path.Combine(Repository.Root, "src", "Orca.Runtime", "Results"), "*.cs", SearchOption.AllDirectories)
            .Select(File.ReadAllText);

    // Advice is created from a code and a text.
    private static IEnumerable<(string Code, string Text, string[] Others)> FindAdvice() =>
        from source in Sources()
        from created in CSharpSyntaxTree.ParseText(source).GetRoot().DescendantNodes().OfType<BaseObjectCreationExpressionSyntax>()
        let arguments = created.ArgumentList?.Arguments ?? default
        where arguments.Count == 2
        let code = AdviceCode().Match(arguments[0].ToString())
        where code.Success && !arguments[1].ToString().Contains("=>")
        let others = created.Initializer?.Expressions.OfType<AssignmentExpressionSyntax>()
            .Where(member => member.Left.ToString() is "WithoutCode" or "ForFile").Select(member => TextOf(member.Right))
        select (code.Value.Trim('"'), TextOf(arguments[1]), others?.ToArray() ?? []);

    private static string TextOf(SyntaxNode node) => string.Concat(node.DescendantTokens()
        .Where(token => token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken)
        .Select(token => token.ValueText));

    [GeneratedRegex("""^("[a-z-]+"|(Advice\.)?[A-Z]\w+)$""")]
    private static partial Regex AdviceCode();

    [GeneratedRegex(@"\b(user|step)\.[A-Z]|\w+Async\b|\bEnsure[A-Z]|\.Result\b|\bAwait\b|\bct\b|\bCircular\b|\bcall [A-Z]|\bthe plan\b")]
    private static partial Regex CodeWord();

    [GeneratedRegex(@"'(grace|[a-z]+[A-Z]\w+)'|\bhttp\.(?!errors)[a-z]")]
    private static partial Regex PlanKey();

    [GeneratedRegex("""--set ([\w.{}]+=[\w.,{}]*[\w}])""")]
    private static partial Regex Setting();
}
