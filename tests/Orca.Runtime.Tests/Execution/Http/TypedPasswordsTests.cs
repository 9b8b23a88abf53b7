using Orca.Execution.Http;

namespace Orca.Tests.Execution.Http;

public sealed class TypedPasswordsTests
{
    [Fact]
    public void List_ManyPasswords_HasAllOfTheIterationAndThenTheLatest()
    {
        var passwords = new TypedPasswords();
        var typed = Enumerable.Range(0, 1_500).Select(number => $"Tulip-{number}").ToList();

        typed.ForEach(password => passwords.Add("pw", password));
        passwords.Add("pw", "admin");

        Assert.Equal([.. typed, "pw=admin"], passwords.List());
        passwords.ForgetOldest();
        Assert.Equal([.. typed[501..], "pw=admin"], passwords.List());
    }
}
