using System.Net;
using Orca.Plans;

namespace Orca.Execution.Logins;

/// <summary>The accounts that a plan gives to the users of a scenario. Thread-safe.</summary>
internal sealed class Accounts(IReadOnlyList<Account> all)
{
    // .NET reads it once in a process.
    private const string ManagedNtlm = "System.Net.Security.UseManagedNtlm";

    private static readonly string[] UserColumns = ["user", "username", "login", "email", "emailaddress", "mail", "account", "name"];

    public static Accounts None { get; } = new([]);

    public int Count => all.Count;

    /// <summary>Gets whether .NET does NTLM itself. Its Negotiate then ends if Kerberos fails, instead of going on with NTLM.</summary>
    public static bool UsesManagedNtlm => AppContext.TryGetSwitch(ManagedNtlm, out var isOn) && isOn;

    public static Outcome<Accounts> Read(HttpAuth auth, Uri? target, IReadOnlyDictionary<string, string> secrets, string dataFolder)
    {
        // Otherwise, each drone on Linux would need gss-ntlmssp.
        if (auth.IsForConnections && !OperatingSystem.IsWindows() && !AppContext.TryGetSwitch(ManagedNtlm, out _))
        {
            AppContext.SetSwitch(ManagedNtlm, true);
        }

        return auth switch
        {
            { User: { } user, PasswordSecret: { } secret } => new Accounts([new(user, secrets[secret])]),
            { User: { } user } => new Accounts([new(user, auth.Password ?? "")]),
            { Accounts: HttpAuth.ProcessAccount } => new Accounts([Account.OfProcess]),
            { Accounts: { } file } => ReadFile(dataFolder, file, auth.Columns),
            _ when Origins.CredentialsOf(target!) is { } given && NameRules.IsAccount(given.UserName) =>
                new Accounts([new(given.UserName, given.Password)]),
            _ => None,
        };
    }

    /// <summary>Returns the account of a user, or null. After the last one, they repeat.</summary>
    public Account? Of(long user) => all.Count == 0 ? null : all[(int)(user % all.Count)];

    private static Outcome<Accounts> ReadFile(string folder, string file, string? columns)
    {
        try
        {
            var data = DataFolder.Open(folder, file);
            var rows = ReadRows(columns is null ? data : data.WithColumns(columns.Split(',')));
            if (columns is not null && rows.Count > 0 && IsHeader(rows[0].Account))
            {
                rows.RemoveAt(0);
            }

            if (rows.Count == 0)
            {
                return new Problem($"{file} has no accounts.") { Advice = "Write the header user,password, and a row for each." };
            }

            return rows.FirstOrDefault(row => !NameRules.IsAccount(row.Account.Name)) is { Account: not null } wrong
                ? new Problem($"Line {wrong.Line} of {file} has no valid user.") { Advice = NameRules.AccountAdvice }
                : new Accounts([.. rows.Select(row => row.Account)]);
        }
        catch (DataFileException e) when (columns is null && e.Line is not null && LacksHeader(DataFolder.Open(folder, file), e))
        {
            return new Problem($"{file} has no header with the columns user and password.")
            {
                Advice = "If it has a header, rename those columns. "
                    + "Otherwise, add one, or name the columns with --account-columns user,password, or in http.auth.columns.",
            };
        }
        catch (Exception e) when (e is DataFileException or DataPathException or IOException or UnauthorizedAccessException)
        {
            return new Problem($"The accounts can't be read: {e.Message}");
        }
    }

    private static List<(int Line, Account Account)> ReadRows(DataFile data)
    {
        string? column = null;
        return [.. data.ReadCsv(row =>
        {
            var password = row["password"];
            column ??= Array.Find(UserColumns, name => HasColumn(row, name));
            return (row.Line, new Account(row[column ?? UserColumns[0]], password));
        })];
    }

    private static bool HasColumn(CsvRow row, string name)
    {
        try
        {
            _ = row[name];
            return true;
        }
        catch (DataFileException)
        {
            return false;
        }
    }

    // Both 'admin,password' and 'user,pass' can be accounts.
    private static bool IsHeader(Account first)
    {
        var name = string.Concat(first.Name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
        return name is "username" or "email"
            || (UserColumns.Contains(name) && first.Password.Trim().Equals("password", StringComparison.OrdinalIgnoreCase));
    }

    // The reader's own message would list the first row as the columns, and so show a password. With a header, names change nothing.
    private static bool LacksHeader(DataFile data, DataFileException fault) => UserColumns.All(user =>
    {
        try
        {
            ReadRows(data.WithColumns(user, "password"));
            return true;
        }
        catch (DataFileException e)
        {
            return e.Message != fault.Message;
        }
    });
}

/// <summary>The name and the password with which a user logs in.</summary>
internal sealed record Account(string Name, string Password)
{
    /// <summary>Gets the account that this process runs as. No other has an empty name.</summary>
    public static Account OfProcess { get; } = new("", "");

    public NetworkCredential ToCredential() => Name.Split('\\', 2) switch
    {
        [""] => CredentialCache.DefaultNetworkCredentials,
        [var domain, var user] => new(user, Password, domain),
        _ => new(Name, Password),
    };

    public override string ToString() => Name;
}
