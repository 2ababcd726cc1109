using Masterplan.Activities.Health.Findings;

namespace Masterplan.Simulator.Checks;

/// <summary>A program that a node lacks is named, and is never taken for a fault of the network.</summary>
internal static class Instruments
{
    public static IEnumerable<(string Node, string Program)> Missing(Scene scene) =>
        from node in scene.World.Nodes()
        from program in node.Machine.Programs.Missing
        select (node.Name, program);

    public static async Task CheckAsync(Scene scene)
    {
        var missing = Missing(scene).ToList();
        if (missing.Count == 0 || !IsOtherwiseSound(scene) || await scene.Terminal.StatusAsync() is not { } status)
            return;

        // The world may have changed while the status was read.
        if (IsOtherwiseSound(scene) && Missing(scene).SequenceEqual(missing) && MistakeOf(status.Conditions, missing) is { } mistake)
            scene.Break(Promise.Cause, $"`masterplan status {scene.Name}` {mistake}.");
    }

    /// <summary>A test names only the first program that it lacks.</summary>
    public static string? MistakeOf(IReadOnlyList<Condition> conditions, List<(string Node, string Program)> missing)
    {
        foreach (var lacked in missing.GroupBy(one => one.Node, one => one.Program))
        {
            var truth = $"'{lacked.Key}' lacks {string.Join(" and ", lacked)}";
            if (conditions.FirstOrDefault(condition => Accuses(condition, lacked.Key)) is { } blamed)
                return $"blames {blamed.Key}, although only {truth}";

            var keys = lacked.Select(program => Condition.KeyOfProgram(program, lacked.Key));
            if (!conditions.Where(condition => condition.HarmsHealth).IntersectBy(keys, condition => condition.Key).Any())
                return $"does not show that {truth}";
        }

        return null;
    }

    private static bool Accuses(Condition condition, string node) =>
        condition.IsFalse && condition.Node == node && condition.Key.StartsWith("traffic/", StringComparison.Ordinal);

    private static bool IsOtherwiseSound(Scene scene) =>
        !scene.Runs.IsAnyWorking && scene.World.Nodes().All(scene.IsWell) && Illness.Of(scene).Count == 0;
}
