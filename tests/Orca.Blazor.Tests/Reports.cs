using Orca.Results;

namespace Orca.Tests;

public static class Reports
{
    public static StepStatistics Step(this LoadTestResult result, string name) =>
        result.Report!.Totals.Steps.Single(step => step.Name == name);

    public static string[] Codes(this LoadTestResult result) => [.. result.Report!.Remarks.Select(remark => remark.Code!)];
}
