using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Orca.Blazor.Circuits;

/// <summary>What one tab answers to JavaScript calls that only return a value: the test's answers, the storage, and a table.</summary>
internal sealed class Answers(VirtualUser user)
{
    private const string Window = """{"width":1280,"height":720}""";
    private const string Chart = """{"width":800,"height":300}""";

    private static readonly ConditionalWeakTable<VirtualUser, ConcurrentDictionary<string, string>> OfUsers = [];
    private static readonly ConditionalWeakTable<DataFile, List<(string Function, string Json)>> OfFiles = [];

    private static readonly Dictionary<string, string> Table = new()
    {
        ["confirm"] = "true",
        ["hasOwnProperty"] = "true",
        ["mudElementRef.getBoundingClientRect"] = "null",
        ["mudResizeListener.getBrowserWindowSize"] = Window,
        ["mudResizeObserver.connect"] = "null",
        ["mudpopoverHelper.countProviders"] = "1",
        ["Radzen.mediaQuery"] = "false",
        ["Radzen.createChart"] = Chart,
        ["Radzen.createGauge"] = Chart,
        ["Radzen.createResizable"] = Chart,
        ["Oqtane.Interop.formValid"] = "true",
    };

    private ImmutableDictionary<string, string> _own = [];
    private ImmutableDictionary<string, string> _session = [];

    // It is kept, restored, and cleared with the user's cookies.
    private ImmutableDictionary<string, string> Local
    {
        get => user.PageMeter.Storage as ImmutableDictionary<string, string> ?? [];
        set => user.PageMeter.Storage = value;
    }

    public static void Set(VirtualUser user, string function, object? value) =>
        OfUsers.GetValue(user, static _ => new(1, 1))[Plain(function)] = JsonOf(value);

    /// <summary>Sets the answers of a file, which is read only once.</summary>
    public static void Set(VirtualUser user, DataFile file)
    {
        foreach (var (function, value) in OfFiles.GetValue(file, Read))
        {
            OfUsers.GetValue(user, static _ => new(1, 1))[function] = value;
        }

        static List<(string, string)> Read(DataFile file) =>
        [
            .. file.ReadJsonLines<Dictionary<string, JsonElement>>().SelectMany(line => line)
                .Select(answer => (Plain(answer.Key), JsonOf(answer.Value))),
        ];
    }

    public static bool Knows(string function) =>
        Table.ContainsKey(function) || function.Split('.') is ["localStorage" or "sessionStorage", _];

    /// <summary>Returns a function's name without the object that all global ones belong to.</summary>
    public static string Plain(string function) => function.StartsWith("window.", StringComparison.Ordinal) ? function[7..] : function;

    public void Set(string function, object? value) => _own = _own.SetItem(Plain(function), JsonOf(value));

    /// <summary>Returns the JSON that the test has given, or null.</summary>
    public string? OfTest(string function) =>
        _own.GetValueOrDefault(function) ?? (OfUsers.TryGetValue(user, out var given) ? given.GetValueOrDefault(function) : null);

    /// <summary>Returns the JSON of a call that Orca knows, or null.</summary>
    public string? Known(string function, JsonElement arguments)
    {
        switch (function.Split('.'))
        {
            case ["localStorage", var member]:
                (Local, var local) = Use(Local, member, arguments);
                return local;
            case ["sessionStorage", var member]:
                (_session, var session) = Use(_session, member, arguments);
                return session;
            default:
                return Table.GetValueOrDefault(function);
        }
    }

    // Blazor reads an answer with the web's defaults.
    private static string JsonOf(object? value) => JsonSerializer.Serialize(value, JsonSerializerOptions.Web);

    private static (ImmutableDictionary<string, string> Items, string? Answer) Use(
        ImmutableDictionary<string, string> items, string member, JsonElement arguments)
    {
        var key = arguments.GetArrayLength() > 0 ? arguments[0].ToString() : "";
        return member switch
        {
            "getItem" => (items, JsonOf(items.GetValueOrDefault(key))),
            "setItem" => (items.SetItem(key, arguments[1].ToString()), "null"),
            "removeItem" => (items.Remove(key), "null"),
            "clear" => (items.Clear(), "null"),
            "hasOwnProperty" => (items, JsonOf(items.ContainsKey(key))),
            "length" => (items, JsonOf(items.Count)),
            _ => (items, null),
        };
    }
}
