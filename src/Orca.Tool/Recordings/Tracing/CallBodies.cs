using System.Text;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Gives calls their bodies. Files and binary bodies can hide credentials, so the user provides them.</summary>
internal sealed class CallBodies
{
    public List<string> Uploads { get; } = [];

    public Value Add(Value call, RequestBody body, VisitStep step, Tracer tracer)
    {
        if (body is { IsMultipart: true, Form: { } parts })
        {
            return parts.Aggregate(call, AddPart);
        }

        if (body.Form is { } form)
        {
            var isUsual = Charset.OfContentType(body.ContentType) is null or UTF8Encoding;
            return (isUsual ? call : call.Then("Header", "Content-Type", body.ContentType)).Then("Form", form.Select(Pair));
        }

        if (body.IsBinary)
        {
            return call.Then("Body", FileOf(new("", $"body{Uploads.Count + 1}.bin", body.ContentType), step)[1..]);
        }

        if (LooseJson.Parse(body.Text) is not { } json)
        {
            return call.Then("Body", tracer.Trace("", body.Text), body.ContentType);
        }

        call = call.Then("Json", tracer.TraceJson(json));
        return body.ContentType.Split(';')[0] is "application/json" ? call : call.Then("Header", "Content-Type", body.ContentType);

        Value Pair(Field field) => new Code("({0}, {1})", field.Name, tracer.Trace(field.Name, field.Value));

        Value AddPart(Value rest, Field part) => part switch
        {
            { IsUpload: true } => rest.Then("File", [part.Name, .. FileOf(part, step)]),
            { PartType: not null } => rest.Then(
                "File", part.Name, part.FileName is null ? new Code("null") : (Value)part.FileName,
                new Code("Encoding.UTF8.GetBytes({0})", tracer.Trace(part.Name, part.Value)), TypeOf(part)),
            _ when rest is Invocation { Method: "Multipart" } => rest.Parts[0].Then("Multipart", [.. rest.Parts[1..], Pair(part)]),
            _ => rest.Then("Multipart", Pair(part)),
        };
    }

    /// <summary>Returns the name, the content, and the type of a file in the folder <c>data</c>.</summary>
    public Value[] FileOf(Field file, VisitStep step)
    {
        var name = file.Value.Split('/', '\\')[^1];
        Uploads.Add($"{name} for {step}");
        return [name, new Code("await File.ReadAllBytesAsync(test.Data({0}).Path, ct)", name), TypeOf(file)];
    }

    private static string TypeOf(Field part) => part.PartType is [_, ..] type ? type : Upload.AnyType;
}
