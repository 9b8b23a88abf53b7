namespace Orca.Profile;

/// <summary>A method by its metadata token, which holds only for the assembly that ran.</summary>
internal sealed record RecordedMethod(int Token, RecordedType Type, RecordedType[] Arguments)
{
    public IEnumerable<string> ListAssemblies() => Arguments.Prepend(Type).SelectMany(type => type.ListAssemblies()).Distinct();
}

/// <summary>A type by its metadata token. An array has its rank instead, and its element as the argument.</summary>
internal sealed record RecordedType(string Assembly, int Token, RecordedType[] Arguments)
{
    public const string Array = "[]";

    public IEnumerable<string> ListAssemblies() =>
        Arguments.SelectMany(argument => argument.ListAssemblies()).Prepend(Assembly).Where(name => name != Array);
}
