namespace Orca.Tests;

public sealed class PlainTextTests
{
    [Fact]
    public void OneLine_EachCharacter_ReplacesOnlyControlCharacters()
    {
        var all = Enumerable.Range(0, char.MaxValue + 1).Select(code => (char)code);

        Assert.All(all, one => Assert.Equal(char.IsControl(one) ? "a b" : $"a{one}b", PlainText.OneLine($"a{one}b")));
    }
}
