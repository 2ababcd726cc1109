using Masterplan.Activities.Safeguards.Prerequisites;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Elsa.Descriptors;

namespace Masterplan.Host.Tests.Manual;

/// <summary>The activities of the designer's palette, by category.</summary>
internal static class ActivityReference
{
    private static readonly string[] Columns = ["input or output", "type", "description"];

    public static Markdown Generate(IEnumerable<ActivityDescriptor> registered)
    {
        var activities = registered.Where(IsInPalette).OrderBy(activity => activity.DisplayName, StringComparer.Ordinal).ToList();
        var page = new Markdown();
        page.Heading(2, "Retry inputs");
        page.Paragraph("Masterplan's activities retry transient faults until their deadline. These inputs control that.");
        page.Table(Columns, activities.First(IsDurable).Inputs.Where(IsRetryInput).Select(Row));

        var categories = activities.GroupBy(activity => (activity.Namespace, Category: Palette.CategoryOf(activity)))
            .OrderByDescending(group => group.Key.Namespace, StringComparer.Ordinal)
            .ThenBy(group => group.Key.Category, StringComparer.OrdinalIgnoreCase);
        foreach (var category in categories)
        {
            page.Heading(2, $"{category.Key.Namespace}: {category.Key.Category}");
            foreach (var activity in category)
                Describe(page, activity);
        }

        return page;
    }

    private static bool IsInPalette(ActivityDescriptor activity) =>
        activity is { IsBrowsable: true, WorkflowDefinitionId: null } && activity.ClrType.Assembly != typeof(ActivityReference).Assembly;

    private static bool IsDurable(ActivityDescriptor activity) => activity.ClrType.IsSubclassOf(typeof(DurableActivity));

    private static bool IsRetryInput(InputDescriptor input) => input.Property?.DeclaringType == typeof(DurableActivity);

    private static bool IsClusterInput(InputDescriptor input) => input.Property?.DeclaringType?.Name == "NamedClusterActivity";

    private static void Describe(Markdown page, ActivityDescriptor activity)
    {
        var outcomes = activity.Ports.Where(port => port is { IsBrowsable: true, Type: PortType.Flow }).Select(port => port.Name).ToList();
        var bodies = activity.Ports.Where(port => port is { IsBrowsable: true, Type: PortType.Embedded })
            .Select(port => System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName(port.Name)).ToList();
        var inputs = activity.Inputs.Where(input => input.IsBrowsable && !IsRetryInput(input) && !IsClusterInput(input));
        var outputs = activity.Outputs.Where(output => output.IsBrowsable);

        page.Heading(3, activity.DisplayName);
        page.Paragraph(Markdown.Sentences(
            $"`{activity.TypeName}`.",
            activity.Description,
            bodies.Count > 0 ? $"Inner steps: {Markdown.Codes(bodies)}." : null,
            outcomes.Count > 1 ? $"Outcomes: {Markdown.Codes(outcomes)}." : null));
        var needs = NeedsAttribute.Of(activity.ClrType);
        page.Paragraph(Markdown.Sentences(
            ListOf("It needs", needs.Select(need => Prerequisites.Required.GetValueOrDefault(need)?.What)),
            ListOf("It provides", needs.Select(need => Prerequisites.Provided.GetValueOrDefault(need)?.What))));
        page.Table(Columns, [.. inputs.OrderBy(input => input.Order).Select(Row), .. outputs.Select(Row)]);
    }

    private static string? ListOf(string beginning, IEnumerable<string?> items) =>
        string.Join("; ", items.OfType<string>()) is [_, ..] list ? $"{beginning} {list}." : null;

    private static string[] Row(InputDescriptor input)
    {
        var standard = input.DefaultValue switch
        {
            null or "" or false => null,
            true => "Default: `true`.",
            Array items => $"Default: `[{string.Join(", ", items.Cast<object>())}]`.",
            var value => $"Default: `{value}`.",
        };
        var description = Markdown.Sentences(input.Description, input.IsRequired ? "Required." : null, standard);
        return [Markdown.Code(input.JsonName), NameOf(input.Type), description];
    }

    private static string[] Row(OutputDescriptor output) =>
        [$"`{output.JsonName}` (output)", NameOf(output.Type), output.Description ?? ""];

    private static string NameOf(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type.IsEnum)
            return Markdown.Codes(Enum.GetNames(type));
        if (type.IsArray || type.GenericTypeArguments.Length == 1)
            return "list";
        if (type.GenericTypeArguments.Length == 2)
            return "map";
        return type.Name switch
        {
            nameof(String) or nameof(Uri) => "string",
            nameof(Boolean) => "Boolean",
            nameof(Int32) or nameof(Int64) => "integer",
            nameof(Double) => "number",
            nameof(TimeSpan) => "duration",
            nameof(DateTimeOffset) => "time",
            nameof(Object) => "any",
            _ => "object",
        };
    }
}
