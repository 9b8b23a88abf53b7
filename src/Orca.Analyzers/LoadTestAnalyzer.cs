using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Orca.Analyzers;

/// <summary>Reports code in a load test that distorts its measurements.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LoadTestAnalyzer() : OrcaAnalyzer(Rules.BlockingCall, Rules.ClientPerIteration, Rules.TokenNotPassed, Rules.SharedState)
{
    private protected override void Register(CompilationStartAnalysisContext start, ContractTypes contract)
    {
        IIterationRule[] rules =
        [
            new BlockingCallRule(start.Compilation),
            new ClientPerIterationRule(start.Compilation),
            new TokenNotPassedRule(start.Compilation),
            new SharedStateRule(start.Compilation),
        ];
        if (start.Compilation.GetTypeByMetadataName("Orca.LoadTest") is { } loadTest)
        {
            start.RegisterOperationAction(new ScenarioLambdas(loadTest, rules).Examine, OperationKind.Invocation);
        }

        start.RegisterSymbolStartAction(
            symbol =>
            {
                if (symbol.Symbol is INamedTypeSymbol type && contract.IsLoadTest(type))
                {
                    var code = new IterationCode(type, contract, rules);
                    symbol.RegisterOperationBlockAction(code.Read);
                    symbol.RegisterSymbolEndAction(code.Report);
                }
            },
            SymbolKind.NamedType);
    }
}
