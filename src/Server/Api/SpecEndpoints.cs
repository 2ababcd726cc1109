using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;

namespace Masterplan.Server.Api;

internal static class SpecEndpoints
{
    private const string Yaml = "application/yaml";
    private const string OnlyDefaults = "# Every field has its default. The resolved spec shows the values.\n";

    public static void MapSpec(this RouteGroupBuilder known)
    {
        known.MapGet("/spec", PrintAsync)
            .Prints(Yaml, "The current spec of a cluster, ready to apply again. Some values are hidden from all but admins.", 400, 404);
        known.MapGet("/spec/revisions", ListAsync)
            .Answers<IReadOnlyList<RevisionLine>>("The revisions of a cluster's spec, newest first.", 404);
        known.MapGet("/spec/diff", CompareAsync)
            .Answers<IReadOnlyList<FieldChange>>("The fields that differ between two revisions of a cluster's spec.", 400, 404);
    }

    private static async Task<IResult> PrintAsync(
        string name,
        [Description("true adds every default that the cluster got.")] string? resolved,
        [Description("The number of an earlier revision.")] string? revision,
        HttpContext context)
    {
        if (await FindAsync(name, context) is not { } row)
            return Results.NotFound();

        var spec = revision is null ? row.ReadSpec() : (await RevisionAsync(row, revision, context)).Read(name);
        var yaml = resolved == "true" ? spec.ToResolvedYaml() : spec.ToYaml();
        return Results.Text(yaml.Length > 0 ? context.User.Shown(yaml) : OnlyDefaults, Yaml);
    }

    private static async Task<IResult> ListAsync(string name, SpecHistory history, HttpContext context)
    {
        if (await FindAsync(name, context) is not { } row)
            return Results.NotFound();

        var revisions = await history.ListAsync(row, context.RequestAborted);
        return Results.Ok(revisions.ConvertAll(one => new RevisionLine(one.Number, one.At, one.Author.Name, one.Author.Run, one.Changes)));
    }

    private static async Task<IResult> CompareAsync(
        string name,
        [Description("The number of the first revision; the current one if unset.")] string? from,
        [Description("The number of the second revision; the current one if unset.")] string? to,
        HttpContext context)
    {
        if (await FindAsync(name, context) is not { } row)
            return Results.NotFound();

        var first = await RevisionAsync(row, from, context);
        return Results.Ok(first.ChangesTo(await RevisionAsync(row, to, context), name));
    }

    private static Task<ClusterRow?> FindAsync(string name, HttpContext context) =>
        context.RequestServices.GetRequiredService<ClusterRegistry>().FindAsync(name, context.RequestAborted);

    private static Task<Revision> RevisionAsync(ClusterRow row, string? text, HttpContext context)
    {
        var history = context.RequestServices.GetRequiredService<SpecHistory>();
        if (string.IsNullOrEmpty(text))
            return history.GetAsync(row, number: null, context.RequestAborted);

        return int.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? history.GetAsync(row, number, context.RequestAborted)
            : throw new ConfigurationException("The request", "revision", $"'{text}' is not a revision's number.");
    }
}

/// <summary>A revision of a spec. One from an earlier release or from a bucket has no time, author or run.</summary>
internal sealed record RevisionLine(int Number, DateTimeOffset? At, string? Author, string? Run, IReadOnlyList<FieldChange> Changes);
