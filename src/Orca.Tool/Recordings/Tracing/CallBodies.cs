using System.Text;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Gives calls their bodies. Files and binary bodies can hide credentials, so the user provides them.</summary>
internal sealed class CallBodies
{
    public List<string> Uploads { get; } = [];

    public CallBody Trace(RequestBody body, VisitStep step, Tracer tracer)
    {
        if (body is { IsMultipart: true, Form: { } parts })
        {
            return new(BodyKind.Multipart, Type: null, [.. parts.Select(part => Named(part, TracePart(part)))]);
        }

        if (body.Form is { } form)
        {
            var fields = form.Select(field => Named(field, tracer.Trace(field.Name, field.Value)));
            var isUsual = Charset.OfContentType(body.ContentType) is null or UTF8Encoding;
            return new(BodyKind.Form, isUsual ? null : body.ContentType, [.. fields]);
        }

        if (body.IsBinary)
        {
            var file = FileOf(new("", $"body{Uploads.Count + 1}.bin", body.ContentType), step);
            return Whole(BodyKind.Raw, file.Type, file.Bytes);
        }

        return LooseJson.Parse(body.Text) is { } json
            ? Whole(BodyKind.Json, body.ContentType.Split(';')[0] is "application/json" ? null : body.ContentType, tracer.TraceJson(json))
            : Whole(BodyKind.Raw, body.ContentType, tracer.Trace("", body.Text));

        static CallBody Whole(BodyKind kind, string? type, Value content) => new(kind, type, new NamedValue("", content));

        NamedValue Named(Field field, Value value) =>
            new(field.Name, value) { TracedName = tracer.TraceName(field.Name) is not Literal and var name ? name : null };

        Value TracePart(Field part) => part switch
        {
            { IsUpload: true } => FileOf(part, step),
            { PartType: null } => tracer.Trace(part.Name, part.Value),
            _ => new SentFile(part.FileName, new Computed(Function.ToBytes, tracer.Trace(part.Name, part.Value)), TypeOf(part)),
        };
    }

    /// <summary>Returns the file of that name in the folder <c>data</c>.</summary>
    public SentFile FileOf(Field file, VisitStep step)
    {
        var name = file.Value.Split('/', '\\')[^1];
        Uploads.Add($"{name} for {step}");
        return new(name, new Computed(Function.DataFile, name), TypeOf(file));
    }

    private static string TypeOf(Field part) => part.PartType is [_, ..] type ? type : Upload.AnyType;
}
