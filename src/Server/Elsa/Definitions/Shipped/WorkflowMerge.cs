using System.ComponentModel;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

internal sealed record MergeConflict(
    [property: Description("A step, an input, an output, a variable, or the workflow itself.")] string Title,
    string Reason)
{
    public static MergeConflict OfStep(OutlineNames names, string id, string reason) =>
        new($"Step '{names.OfStep(id)}'", reason);
}

/// <summary>A three-way merge by step id. The document means nothing if there are conflicts.</summary>
internal sealed record WorkflowMerge(JsonObject Document, IReadOnlyList<MergeConflict> Conflicts)
{
    public static WorkflowMerge Of(Sides<JsonObject> documents, IActivityRegistry registry)
    {
        var versions = documents.Select(document => FlatWorkflow.Of(document, registry));
        var names = new OutlineNames(registry, documents.Yours, documents.Shipped, documents.Basis);
        var conflicts = new List<MergeConflict>();
        var fields = new FieldMerge(registry, names, conflicts);

        var head = fields.Merge("Workflow", versions.Select<JsonObject?>(version => version.Head));
        var merged = new FlatWorkflow(head!, []);
        foreach (var id in versions.All.SelectMany(version => version.Steps.Keys).Distinct())
        {
            var sides = versions.Select(version => version.Steps.GetValueOrDefault(id));
            if (fields.Merge($"Step '{names.OfStep(id)}'", sides) is not { } step)
                continue;
            merged.Steps[id] = step;
            new OrderMerge(names, conflicts).CheckEnds(step);
        }

        foreach (var id in versions.Yours.RepeatedIds)
            Report(id, "Another step has the same id.");
        foreach (var (id, used) in LostNames(versions, merged))
            Report(id, $"It uses the {used}, which the other version removed.");

        MergedLayout.Separate(merged, versions);
        var document = merged.Assemble(id => Report(id, "The two versions leave it no single place."));
        return new(document, conflicts);

        // These faults are often the result of an earlier conflict.
        void Report(string id, string reason)
        {
            var conflict = MergeConflict.OfStep(names, id, reason);
            if (!conflicts.Exists(known => known.Title == conflict.Title))
                conflicts.Add(conflict);
        }
    }

    /// <summary>A word is no reference if the version that removed the name still has that word.</summary>
    private static IEnumerable<(string Step, string Used)> LostNames(
        Sides<FlatWorkflow> versions, FlatWorkflow merged)
    {
        var known = merged.Names().Select(one => one.Name).ToList();
        return
            from lost in versions.Basis.Names().ExceptBy(known, one => one.Name)
            let remover = versions.Shipped.Names().Contains(lost) ? versions.Yours : versions.Shipped
            from step in merged.UsersOf(lost.Name).Except(remover.UsersOf(lost.Name))
            select (step, $"{lost.Kind} '{lost.Name}'");
    }
}
