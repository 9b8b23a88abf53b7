namespace Orca.Tests.Tool.Recordings;

/// <summary>An ID that stays in the name of a field would make every user write into the recorded user's thing.</summary>
public sealed class IdInNameTests
{
    private const string Guid = "0f8fad5b-d9cb-469f-a165-70867728950e";

    [Theory]
    [InlineData("4711", """POST /save {"changes":{"4711":{"size":2}}}""", "{ [orderId] = new")]
    [InlineData("7", """POST /save {"orders":{"7":{"size":2}}}""", "{ [orderId] = new")]
    [InlineData($"\"{Guid}\"", $$$"""POST /save {"{{{Guid}}}":{"size":2}}""", "{ [orderId] = new")]
    [InlineData("7", "POST /save order[7][size]=2", """($"order[{orderId}][size]", "2")""")]
    [InlineData("4711", "POST /save size_4711=2", """($"size_{orderId}", "2")""")]
    [InlineData("4711", "POST /save?size_4711=2 {}", "/save?size_{Uri.EscapeDataString(orderId)}=2")]
    [InlineData("7", "POST /save line[812][size]=2", "// As recorded: line id 812 in POST /save")]
    [InlineData("1", "POST /save lines[0].size=2&lines[1].size=3", """("lines[1].size", "3")""")]
    [InlineData("1", "POST /save address_1=Main", """("address_1", """)]
    public void Id_InAName_IsFollowedOrNamed(string id, string request, string expected) =>
        Assert.Contains(expected, new Har().Call("POST /orders {}", $$"""{"id":{{id}}}""").Call(request).Test.ReplaceLineEndings(""));
}
