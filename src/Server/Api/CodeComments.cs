using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Masterplan.Server.Api;

/// <summary>
/// Describes the API's schemas with the comments of their types, which the compiler writes into a file beside each assembly.
/// ASP.NET's own generator leaves out the internal types of other projects.
/// </summary>
internal sealed partial class CodeComments : IOpenApiSchemaTransformer
{
    private readonly ConcurrentDictionary<Assembly, Dictionary<string, XElement>> _comments = new();

    public Task TransformAsync(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        var isShared = schema.Metadata is not null && schema.Metadata.TryGetValue("x-schema-id", out var id) && id is not (null or "");
        if (isShared && SummaryOf(context.JsonTypeInfo.Type) is { } ofType)
            schema.Description = ofType;

        if (context.JsonPropertyInfo?.AttributeProvider is not PropertyInfo property || SummaryOf(property) is not { } ofProperty)
            return Task.CompletedTask;

        // Many properties refer to a shared schema, so each description belongs to its reference.
        if (isShared)
            schema.Metadata!["x-ref-description"] = ofProperty;
        else
            schema.Description = ofProperty;
        return Task.CompletedTask;
    }

    private string? SummaryOf(Type type) => TextOf(Find(type, "T", member: "")?.Element("summary"));

    /// <summary>The compiler copies the comment of a record's parameter to its property.</summary>
    private string? SummaryOf(PropertyInfo property) => TextOf(Find(property.DeclaringType!, "P", $".{property.Name}")?.Element("summary"));

    private XElement? Find(Type type, string kind, string member) =>
        _comments.GetOrAdd(type.Assembly, Read).GetValueOrDefault($"{kind}:{type.FullName?.Replace('+', '.')}{member}");

    private static Dictionary<string, XElement> Read(Assembly assembly)
    {
        var file = Path.Combine(AppContext.BaseDirectory, $"{assembly.GetName().Name}.xml");
        if (!File.Exists(file))
            return [];

        var members = XDocument.Load(file, LoadOptions.PreserveWhitespace).Descendants("member");
        return members.DistinctBy(NameOf).ToDictionary(NameOf);

        static string NameOf(XElement member) => (string)member.Attribute("name")!;
    }

    private static string? TextOf(XElement? summary) =>
        summary is null ? null : Spaces().Replace(string.Concat(summary.Nodes().Select(TextOf)), " ").Trim();

    private static string TextOf(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { IsEmpty: true } reference => $"{reference.FirstAttribute?.Value.Split('(')[0].Split('.')[^1]}",
        XElement code => $"`{code.Value}`",
        _ => "",
    };

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
