namespace Orca.Plans;

/// <summary>How the user wrote a test. Advice uses its words.</summary>
internal enum TestKind
{
    Code,
    Url,
    HttpFile,
}
