namespace Orca.Compare.Tools;

/// <summary>Starts this program again, to run a load.</summary>
internal static class Own
{
    public static async Task<Reading> RunAsync(string load)
    {
        var command = await Command.RunAsync($"dotnet {typeof(Own).Assembly.Location} load {load}", Machine.Generator);
        return Reading.FromJson(command.Output.Split('\n').Last(line => line.StartsWith('{')));
    }
}
