using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Orca.Analyzers;

/// <summary>Examines the handwritten code of a project that uses Orca.</summary>
public abstract class OrcaAnalyzer(params DiagnosticDescriptor[] rules) : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [.. rules];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(start =>
        {
            if (ContractTypes.In(start.Compilation) is { } contract)
            {
                Register(start, contract);
            }
        });
    }

    private protected abstract void Register(CompilationStartAnalysisContext start, ContractTypes contract);
}
