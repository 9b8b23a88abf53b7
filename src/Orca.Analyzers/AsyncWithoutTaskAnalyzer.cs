using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Orca.Analyzers;

/// <summary>Reports asynchronous lambdas and methods that return void and can throw, anywhere in a project.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class AsyncWithoutTaskAnalyzer() : OrcaAnalyzer(Rules.AsyncWithoutTask)
{
    private protected override void Register(CompilationStartAnalysisContext start, ContractTypes contract) =>
        start.RegisterOperationAction(Examine, OperationKind.AnonymousFunction, OperationKind.LocalFunction, OperationKind.MethodBody);

    private static void Examine(OperationAnalysisContext context)
    {
        var (method, body) = context.Operation switch
        {
            IAnonymousFunctionOperation lambda => (lambda.Symbol, lambda.Body),
            ILocalFunctionOperation local => (local.Symbol, local.Body),
            var other => (context.ContainingSymbol as IMethodSymbol, ((IMethodBodyOperation)other).BlockBody),
        };
        if (method is not { IsAsync: true, ReturnsVoid: true } || body?.Operations.Where(part => !IsEnd(part)).All(CatchesAll) == true)
        {
            return;
        }

        context.ReportDiagnostic(context.Operation is IAnonymousFunctionOperation
            ? Diagnostic.Create(Rules.AsyncWithoutTask, context.Operation.Syntax.GetLocation(), "lambda")
            : Diagnostic.Create(Rules.AsyncWithoutTask, method.Locations[0], "method"));
    }

    private static bool IsEnd(IOperation statement) => statement is IReturnOperation { ReturnedValue: null };

    // An event handler can't return a task, so this is all that it can do.
    private static bool CatchesAll(IOperation statement) => statement is ITryOperation attempt
        && attempt.Catches.Any(clause => clause is { Filter: null, ExceptionType.Name: nameof(Exception) or nameof(Object) })
        && !attempt.Catches.SelectMany(clause => clause.Descendants()).OfType<IThrowOperation>().Any();
}
