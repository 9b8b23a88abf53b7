using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Reference;

/// <summary>The page is written by hand. The tables under each heading must name exactly the public members of some types.</summary>
public sealed partial class MembersPageTests
{
    private static readonly Dictionary<string, IEnumerable<MemberInfo>> Sections = new()
    {
        ["The test"] = MembersOf(typeof(LoadTest)),
        ["The load"] = MembersOf(typeof(Load), typeof(UntimedStage<>)),
        ["The user"] = MembersOf(typeof(VirtualUser)).Concat(ExtensionsOfUser()),
        ["A step"] = MembersOf(typeof(Step)),
        ["Cookies"] = MembersOf(typeof(UserCookies)),
        ["A WebSocket"] = MembersOf(typeof(UserSocket)),
        ["A custom stream"] = MembersOf(typeof(StreamMeter)),
        ["The context"] = MembersOf(typeof(LoadTestContext)),
        ["Setup and teardown"] = MembersOf(typeof(SetUpContext)),
        ["Test data"] = MembersOf(typeof(DataFile), typeof(CsvRow), typeof(DataFeed), typeof(DataFeed<>)),
        ["A test as a class"] = MembersOf(typeof(ILoadTest), typeof(ISwarmSetup), typeof(ILoadTestStartup)),
        ["The result"] = MembersOf(typeof(LoadTestResult)),
    };

    [Fact]
    public void Members_OfTheTestApi_AreExactlyThoseOnThePage()
    {
        var page = GeneratedPage.Read("members").Split("\n## ").Skip(1).ToDictionary(section => section.Split('\n')[0]);

        Assert.Equal(Sections.Keys.Order(), page.Keys.Order());
        Faults.None(Sections.SelectMany(section => Compare(section.Key, section.Value, page[section.Key])));
    }

    private static string[] Compare(string heading, IEnumerable<MemberInfo> members, string text)
    {
        var declared = members.Where(IsForUsers).Select(member => member.Name).ToList();
        var explained = ExplainedRow().Matches(text).SelectMany(row => row.Groups["name"].Captures).Select(name => name.Value).ToList();
        return
        [
            .. declared.Except(explained).Select(name => $"Explain {name} under '{heading}' in docs/reference/members.md."),
            .. explained.Except(declared).Select(name => $"Remove {name} from '{heading}' in docs/reference/members.md."),
        ];
    }

    private static IEnumerable<MemberInfo> MembersOf(params Type[] types) =>
        types.SelectMany(type =>
            type.GetMembers(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly));

    private static IEnumerable<MemberInfo> ExtensionsOfUser() =>
        from package in new[] { typeof(VirtualUser), typeof(PageUsers), typeof(BlazorUsers), typeof(HubUsers) }
        from method in MembersOf(package.Assembly.GetExportedTypes()).OfType<MethodInfo>()
        where method.IsDefined(typeof(ExtensionAttribute)) && method.GetParameters()[0].ParameterType == typeof(VirtualUser)
        select method;

    // Leaves out constructors, accessors, indexers, what the compiler adds to a record, and what editors hide.
    private static bool IsForUsers(MemberInfo member) =>
        member is not MethodBase { IsSpecialName: true }
        && !(member is PropertyInfo property && property.GetIndexParameters().Length > 0)
        && !member.IsDefined(typeof(CompilerGeneratedAttribute))
        && member.GetCustomAttribute<EditorBrowsableAttribute>()?.State != EditorBrowsableState.Never;

    // A row such as: | `OnText(handle)`, `OnBytes(handle)` | A sentence. |
    [GeneratedRegex(@"^\| (`(?<name>\w+)[^`]*`(, )?)+ \| .+\. \|$", RegexOptions.Multiline)]
    private static partial Regex ExplainedRow();
}
