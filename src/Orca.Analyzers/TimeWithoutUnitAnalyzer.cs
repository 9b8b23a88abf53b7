using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Orca.Analyzers;

/// <summary>Reports a call such as <c>For(30)</c>, which looks like seconds and means hours.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class TimeWithoutUnitAnalyzer() : OrcaAnalyzer(Rules.TimeWithoutUnit)
{
    private protected override void Register(CompilationStartAnalysisContext start, ContractTypes contract) =>
        start.RegisterOperationAction(Examine, OperationKind.Invocation);

    private static void Examine(OperationAnalysisContext context)
    {
        // With all three numbers, the call reads like a clock.
        var call = (IInvocationOperation)context.Operation;
        if (call.TargetMethod.ContainingAssembly?.Name is "Orca.Runtime" or "Orca.Hosting"
            && call.TargetMethod.Parameters.FirstOrDefault()?.Name == "hours"
            && call.Syntax is InvocationExpressionSyntax { ArgumentList.Arguments: { Count: 1 or 2 } arguments }
            && arguments[0] is { NameColon: null } first)
        {
            context.ReportDiagnostic(Diagnostic.Create(Rules.TimeWithoutUnit, first.GetLocation(), call.TargetMethod.Name, first.ToString()));
        }
    }
}
