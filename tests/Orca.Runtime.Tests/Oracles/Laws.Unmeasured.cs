using Orca.Results;

namespace Orca.Tests.Oracles;

// The part of law 18 about scenarios that were never measured.
internal sealed partial class Laws
{
    private void UnmeasuredScenarioIsNamed()
    {
        var isNamed = Findings.Any(finding => finding.Code == "scenario-unmeasured" && finding.Scenario == script.Name);
        var wasMeasured = _reference.Finished.Count > 0;
        Expect(!wasMeasured || !isNamed, 18, "A measured scenario is called unmeasured", Sentence);
        Expect(wasMeasured || !AllStarted || report.Verdict != Verdict.Passed || (isNamed && report.Sentence.IsWarning),
            18, "A scenario was never measured, and the first sentence doesn't warn", Sentence);
    }
}
