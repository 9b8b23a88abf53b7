using System.CommandLine.Parsing;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.TestKit;
using Orca.Tool.Commands;

namespace Orca.Tests.Architecture;

/// <summary>What the documents show works: commands parse, plans are plans, code is compiled, links lead somewhere.</summary>
public sealed partial class DocumentsTests
{
    // Stands in a document for the address of the server that a sample starts.
    private const string ShownTarget = "\"http://localhost:5490/\"";

    // What is no command of Orca's: run by tests/long/end-to-end/run, or the machine's own.
    private static readonly string[] OtherCommands =
        ["dotnet", ".ci/", "tests/long/", "deploy/", "kubectl", "redis-server", "prometheus", "vmagent", "systemctl", "systemd-analyze", "install", "useradd", "curl", "cd", "git", "export", "for file in", "ORCA_", "npm", "docker", "kill", "apt-get", "bash", "jq", "bench/", "mv", "mkdir",
            "micromamba", "cp"];

    // The index, and the addresses that the READMEs of released packages name.
    private static readonly string[] Signposts = ["docs/README.md", "docs/install.md", "docs/diagnose.md"];

    // These have their own index, which the manual links once.
    private static IEnumerable<string> DesignNotes =>
        Pages("docs/design").Where(page => page != "docs/design/README.md").Append("docs/architecture.md");

    public static TheoryData<string> Documents =>
    [
        "README.md",
        "CONTRIBUTING.md",
        "CHANGELOG.md",
        ".ci/README.md",
        "tests/long/README.md",
        "SKILL.md",
        "llms.txt",
        "samples/README.md",
        .. Pages("docs"),
        .. Directory.EnumerateFiles(Repository.PathOf("src"), "README.md", SearchOption.AllDirectories).Where(file => !file.Contains("/bin/", StringComparison.Ordinal)).Select(Relative),
        .. Directory.EnumerateFiles(Repository.PathOf("templates"), "README.md", SearchOption.AllDirectories).Where(file => !file.Contains("/obj/", StringComparison.Ordinal)).Select(Relative),
        .. Directory.EnumerateFiles(Repository.PathOf("deploy"), "README.md", SearchOption.AllDirectories).Select(Relative),
    ];

    [Theory]
    [MemberData(nameof(Documents))]
    public void Commands_InADocument_AreCommands(string document) =>
        Faults.None(
            from line in Blocks(document, "sh", "bash")
            from command in line.Code.ReplaceLineEndings("\n").Replace("\\\n", " ", StringComparison.Ordinal).Split('\n')
            let bare = Comment().Replace(command, "").Trim()
            where bare.Length > 0
            let fault = FaultOf(bare)
            where fault is not null
            select $"{document}: '{bare}': {fault}");

    [Theory]
    [MemberData(nameof(Documents))]
    public void Plans_InADocument_AreValid(string document) =>
        Faults.None(
            from block in Blocks(document, "json", "jsonc")
            where block.Code.Contains("\"scenarios\"", StringComparison.Ordinal)
            from problem in PlanFile.Read([new PlanLayer(document, block.Code)], new PlanReadOptions()).Problems
            select $"{document}: {problem}");

    [Theory]
    [MemberData(nameof(Documents))]
    public void Json_InADocument_IsJson(string document) =>
        Assert.All(
            Blocks(document, "json", "jsonc"),
            block => JsonDocument.Parse(block.Code, new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip }).Dispose());

    [Theory]
    [MemberData(nameof(Documents))]
    [Trait("Duration", "Slow")]
    public void CSharp_InADocument_IsPartOfASampleOrCompiles(string document) =>
        Faults.None(
            from block in Blocks(document, "csharp")
            let shown = Flat(SdkLine().Replace(block.Code, ""))
            where !Compiled.Value.Any(code => code.Contains(shown, StringComparison.Ordinal))
            let helpers = Blocks(document, "csharp").Select(other => other.Code)
                .Where(code => code != block.Code && code.Contains("public static class", StringComparison.Ordinal))
            from error in ExampleCompiler.FindErrors(block.Code, helpers)
            select $"{document}: {error} in:\n{block.Code}");

    [Fact]
    [Trait("Duration", "Slow")]
    public void CSharp_WithAnUnknownMember_IsAFault() =>
        Assert.Equal("CS1061", Assert.Single(ExampleCompiler.FindErrors("user.Fly();")).Id);

    [Theory]
    [MemberData(nameof(Documents))]
    public void Thresholds_InADocument_AreValid(string document) =>
        Faults.None(
            from Match threshold in Thresholds().Matches(Text(document))
            from problem in ThresholdText.Parse(threshold.Groups["text"].Value).Problems
            select $"{document}: {problem}");

    [Theory]
    [MemberData(nameof(Documents))]
    public void Links_InADocument_LeadToWhatExists(string document) =>
        Faults.None(
            from Match link in Links().Matches(Text(document))
            let target = link.Groups["target"].Value
            where !target.Contains("://", StringComparison.Ordinal)
            where !Path.Exists(Path.Combine(Path.GetDirectoryName(Repository.PathOf(document))!, target))
            select $"{document} links to {target}, which does not exist");

    [Theory]
    [MemberData(nameof(Documents))]
    public void Links_ToAHeading_LeadToOne(string document) =>
        Faults.None(
            from Match link in HeadingLinks().Matches(Text(document))
            let target = link.Groups["target"].Success ? Path.Combine(Path.GetDirectoryName(document)!, link.Groups["target"].Value) : document
            let headings = Text(target).Split('\n').Where(line => line.StartsWith('#'))
            where !headings.Any(line => Punctuation().Replace(line, "").Trim().Replace(' ', '-').ToLowerInvariant() == link.Groups["heading"].Value)
            select $"{document} links to a heading that does not exist: {link.Value}");

    [Fact]
    public void Recipes_AsShown_AreWholePrograms() =>
        Assert.All(
            Blocks("docs/guide/recipes.md", "csharp").Where(block => block.Code.Contains("LoadTest.Create", StringComparison.Ordinal)),
            block => Assert.True(SdkLine().IsMatch(block.Code) && !SampleServer().IsMatch(block.Code), block.Code));

    [Theory]
    [InlineData("orca run load.cs --method POST")]
    [InlineData("dotnet run load.cs --body text")]
    public void Commands_WithAnOptionThatOnlyTheToolHas_AreFaults(string command) => Assert.StartsWith("Unknown option", FaultOf(command));

    [Fact]
    public void Index_OfTheDocuments_HasThemAll() =>
        Assert.All(
            Pages("docs").Except(Signposts).Except(DesignNotes),
            page =>
            {
                Assert.Contains($"({page["docs/".Length..]})", Text("docs/README.md"));
                Assert.Contains($"({page})", Text("llms.txt"));
            });

    [Fact]
    public void Index_OfTheDesignNotes_HasThemAll() =>
        Assert.All(DesignNotes, page => Assert.Contains($"{Path.GetFileName(page)})", Text("docs/design/README.md")));

    // tests/long/examples/run runs the blocks marked 'sh'. Commands that need the reader's own servers are marked 'bash'.
    [Fact]
    public void Commands_ThatCiRuns_StayOnThisMachine() =>
        Faults.None(
            from page in Pages("docs/guide")
            from block in Blocks(page, "sh")
            where OtherHost().IsMatch(block.Code)
            select $"{page} names another host in: {block.Code}");

    private static readonly Lazy<IReadOnlyList<string>> Compiled = new(() =>
    [
        .. ((string[])["samples", "templates", "tests"])
            .SelectMany(folder => Directory.EnumerateFiles(Repository.PathOf(folder), "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .Where(file => !Relative(file).StartsWith("tests/", StringComparison.Ordinal) || Path.GetFileName(file).Contains("Snippet", StringComparison.Ordinal)
                || Relative(file).StartsWith("tests/long/pages/", StringComparison.Ordinal)
                || Relative(file).StartsWith("tests/long/queues/", StringComparison.Ordinal)
                || Relative(file).StartsWith("tests/long/tokens/", StringComparison.Ordinal))
            .Select(file => Flat(File.ReadAllText(file))),
    ]);

    private static string? FaultOf(string command)
    {
        if (command.StartsWith("dotnet run --project ", StringComparison.Ordinal))
        {
            var project = command.Split(' ')[3];
            return Path.Exists(Repository.PathOf(project)) ? null : $"there is no project {project}";
        }

        // The tool takes the folder of a second checkout only if it exists, so an address stands in for it.
        var line = Environments().Replace(command, "").Replace("--against ../main", $"--against {ShownTarget}", StringComparison.Ordinal);
        if (ProgramLine().Match(line) is { Success: true } program)
        {
            var options = program.Groups["options"].Value;
            var arguments = new ProgramArguments([.. CommandLineParser.SplitCommandLine(options.Split(" > ")[0].Replace('\'', '"')).Where(word => word is not ("--" or "&"))]);
            return arguments.Check().Concat(arguments.ReadOverrides().Problems).FirstOrDefault()?.ToString();
        }

        if (!line.StartsWith("orca ", StringComparison.Ordinal))
        {
            return OtherCommands.Any(other => line.StartsWith(other, StringComparison.Ordinal)) ? null : "no test knows this command";
        }

        var parsed = OrcaCommand.Parse([.. CommandLineParser.SplitCommandLine(Placeholders().Replace(line.Split(" > ")[0].TrimEnd('&', ' '), "x")["orca ".Length..])]);
        return parsed.Errors.Count == 0 ? null : string.Join(" ", parsed.Errors.Select(error => error.Message));
    }

    private static IEnumerable<(string Language, string Code)> Blocks(string document, params string[] languages) =>
        Fences().Matches(Text(document))
            .Select(match => (match.Groups["language"].Value, match.Groups["code"].Value))
            .Where(block => languages.Contains(block.Item1));

    private static IEnumerable<string> Pages(string folder) =>
        Directory.EnumerateFiles(Repository.PathOf(folder), "*.md", SearchOption.AllDirectories).Select(Relative);

    private static string Text(string document) => File.ReadAllText(Repository.PathOf(document)).ReplaceLineEndings("\n");

    private static string Relative(string file) => Path.GetRelativePath(Repository.Root, file).Replace('\\', '/');

    private static string Flat(string code) =>
        string.Join('\n', SampleServer().Replace(code, ShownTarget).ReplaceLineEndings("\n").Split('\n').Select(line => line.Trim())).Trim();

    [GeneratedRegex(@"^```(?<language>\w+)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fences();

    // A file that begins with these lines runs by itself, and tests/long/programs/run builds it.
    [GeneratedRegex(@"^#:sdk Orca\.Sdk@3\.0\.0\n(#:package .*\n|using [\w.]+;\n)*")]
    private static partial Regex SdkLine();

    [GeneratedRegex(@"(\.Threshold\(|--threshold )""(?<text>[^""]+)""")]
    private static partial Regex Thresholds();

    [GeneratedRegex(@"(://|--redis )(?!localhost[:/]|127\.0\.0\.1:)")]
    private static partial Regex OtherHost();

    [GeneratedRegex(@"\w+\.Urls\.Single\(\)")]
    private static partial Regex SampleServer();

    [GeneratedRegex(@"\]\((?<target>[^)#:]*\.md)?#(?<heading>[^)]+)\)")]
    private static partial Regex HeadingLinks();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex(@"^(orca|dotnet) run (\S*load|samples/\S+)\.cs(?<options>( .*)?)$")]
    private static partial Regex ProgramLine();

    [GeneratedRegex(@"(^|\s)#.*$")]
    private static partial Regex Comment();

    [GeneratedRegex(@"^([A-Za-z_][\w-]*=\S*\s+)+(?=orca )")]
    private static partial Regex Environments();

    [GeneratedRegex(@"<[^<> ]+>|\$\([^()]*\)")]
    private static partial Regex Placeholders();

    [GeneratedRegex(@"\]\((?<target>[^)#]+)(#[^)]*)?\)")]
    private static partial Regex Links();
}
