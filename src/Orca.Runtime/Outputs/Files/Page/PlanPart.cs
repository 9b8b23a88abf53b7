using System.Text.Encodings.Web;
using System.Text.Json;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes the attachments, the plan, and the package lock. Readers can expand them.</summary>
internal static class PlanPart
{
    // The page escapes the text, so the JSON stays readable.
    private static readonly JsonWriterOptions Readable = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write(RunReport report, Markup page)
    {
        page.Add($"<section id=\"plan\"><h2>Plan and packages</h2>");
        if (report.Packages is [var test, ..])
        {
            page.Add($"<p class=\"note\">{test.Id} {test.Version}</p>");
        }

        if (!report.Attachments.IsEmpty)
        {
            page.Add($"<details class=\"fold\"><summary>Attachments <small>{report.Attachments.Length} from the test</small></summary>");
            foreach (var attachment in report.Attachments)
            {
                page.Add($"<h3 style=\"padding:.6rem 1.1rem\">{attachment.Scenario} / {attachment.Name} <small class=\"zero\">{attachment.Drone}</small></h3><pre tabindex=\"0\">{FormatJson(attachment.Value)}</pre>");
            }

            page.Add($"</details>");
        }

        page.Add($"<details class=\"fold\"><summary>Plan <small>with names instead of secrets</small></summary><pre tabindex=\"0\">{FormatJson(report.Plan)}</pre></details>");
        var packages = Table.Of("Package lock", report.Packages,
        [
            new("package", package => package.Id),
            new("version", package => package.Version),
            new("content hash (SHA-512)", package => new(package.Sha512) { IsCode = true }, Priority.Low),
        ]);
        HtmlTable.Write(packages with { IsFolded = true, Notes = [new("The packages are the same on all drones.")] }, page);
        page.Add($"</section>");
    }

    private static string FormatJson(JsonElement value)
    {
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(stream, Readable))
        {
            value.WriteTo(writer);
        }

        return System.Text.Encoding.UTF8.GetString(stream.GetBuffer(), 0, (int)stream.Length);
    }
}
