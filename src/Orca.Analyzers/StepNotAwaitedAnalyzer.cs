using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Orca.Analyzers;

/// <summary>Reports steps and pauses that are not awaited, anywhere in a project.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StepNotAwaitedAnalyzer() : OrcaAnalyzer(Rules.StepNotAwaited)
{
    private protected override void Register(CompilationStartAnalysisContext start, ContractTypes contract) =>
        start.RegisterOperationAction(operation => Examine(operation, contract), OperationKind.Invocation);

    private static void Examine(OperationAnalysisContext context, ContractTypes contract)
    {
        var call = (IInvocationOperation)context.Operation;
        if (contract.IsStep(call.TargetMethod) && IsDropped(call))
        {
            context.ReportDiagnostic(Diagnostic.Create(Rules.StepNotAwaited, call.Syntax.GetLocation(), call.TargetMethod.Name));
        }
    }

    private static bool IsDropped(IOperation value)
    {
        var parent = value.Parent;
        while (parent is IConversionOperation or IParenthesizedOperation
            || (parent is IInvocationOperation { TargetMethod.Name: "AsTask" or "Preserve" or "ConfigureAwait" } wrapping && wrapping.Instance == value))
        {
            (value, parent) = (parent, parent.Parent);
        }

        return parent switch
        {
            IExpressionStatementOperation => true,
            ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
            IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declared } => !IsUsed(declared),
            _ => false,
        };
    }

    private static bool IsUsed(IVariableDeclaratorOperation declared)
    {
        IOperation root = declared;
        while (root.Parent is { } above)
        {
            root = above;
        }

        return root.Descendants().Any(other =>
            other is ILocalReferenceOperation reference && SymbolEqualityComparer.Default.Equals(reference.Local, declared.Symbol));
    }
}
