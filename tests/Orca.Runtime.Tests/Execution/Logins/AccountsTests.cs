using Orca.Execution.Logins;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Execution.Logins;

public sealed class AccountsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("user,password\nada,S3cret\nbob,other", null)]
    [InlineData("user,password\nada,S3cret\nbob,other", "user,password")]
    [InlineData("ada,S3cret\nbob,other", "user,password")]
    [InlineData("1;S3cret;ada\n2;other;bob", ", Password, user")]
    public void Read_FileWithAHeaderOrWithColumns_GivesEachUserARow(string text, string? columns)
    {
        var accounts = Workshop.Good(Read(text, columns));

        Assert.Equal((new("ada", "S3cret"), new("bob", "other")), (accounts.Of(0), accounts.Of(1)));
    }

    [Theory]
    [InlineData("ada,S3cret\nbob,other", null, "--account-columns")]
    [InlineData("1,ada,S3cret\n2,bob,other", null, "--account-columns")]
    [InlineData("user,password\nada,S3cret,x", null, "line 2: The row has 3 fields")]
    [InlineData("1,ada,S3cret", "user,password", "line 1: The row has 3 fields")]
    public void Read_WrongFile_SaysWhyWithoutThePassword(string text, string? columns, string expected)
    {
        var problem = Workshop.OnlyProblem(Read(text, columns)).ToString();

        Assert.Contains(expected, problem);
        Assert.DoesNotContain("S3cret", problem);
    }

    private Outcome<Accounts> Read(string text, string? columns)
    {
        _folder.Write("users.csv", text);
        var auth = new HttpAuth(AuthScheme.Basic) { Accounts = "users.csv", Columns = columns };
        return Accounts.Read(auth, target: null, new Dictionary<string, string>(), _folder.Path);
    }
}
