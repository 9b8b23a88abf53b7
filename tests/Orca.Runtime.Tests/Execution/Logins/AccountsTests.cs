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
    [InlineData("username,password\nada,S3cret\nbob,other", null)]
    [InlineData("Name;E-Mail;Password\nAda L.;ada;S3cret\nBob M.;bob;other", null)]
    [InlineData("email,user,password\na@shop.test,ada,S3cret\nb@shop.test,bob,other", null)]
    [InlineData("email,password\nada,S3cret\nbob,other", "user,password")]
    [InlineData("User Name,pwd\nada,S3cret\nbob,other", "user,password")]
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
    [InlineData("email,password\nada,S3cret,x", null, "line 2: The row has 3 fields")]
    [InlineData("1,ada,S3cret", "user,password", "line 1: The row has 3 fields")]
    public void Read_WrongFile_SaysWhyWithoutThePassword(string text, string? columns, string expected)
    {
        var problem = Workshop.OnlyProblem(Read(text, columns)).ToString();

        Assert.Contains(expected, problem);
        Assert.DoesNotContain("S3cret", problem);
    }

    [Theory]
    [InlineData("admin", "password")]
    [InlineData("user1", "password")]
    [InlineData("user", "pass")]
    public void Read_FirstAccountResemblesAHeader_KeepsIt(string user, string password) =>
        Assert.Equal(new(user, password), Workshop.Good(Read($"{user},{password}\nbob,other", "user,password")).Of(0));

    [Theory]
    [InlineData("data/users.csv")]
    [InlineData(@".\data\users.csv")]
    public void Read_PathWithTheFoldersName_FindsTheFile(string file) =>
        Assert.Equal(new("ada", "S3cret"), Workshop.Good(Read("user,password\nada,S3cret", columns: null, file)).Of(0));

    private Outcome<Accounts> Read(string text, string? columns, string file = "users.csv")
    {
        _folder.Write("users.csv", text);
        var auth = new HttpAuth(AuthScheme.Basic) { Accounts = file, Columns = columns };
        return Accounts.Read(auth, target: null, new Dictionary<string, string>(), _folder.Path);
    }
}
