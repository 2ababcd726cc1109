namespace Masterplan.Rehearsals.Harness;

public static class Plans
{
    /// <summary>The steps of a plan, written as a run records its changes.</summary>
    public static IReadOnlyList<string> Steps(this Ended plan, string? action = null) =>
    [
        .. plan.Summary.Json.GetProperty("steps").EnumerateArray()
            .Where(step => action is null || step.GetProperty("action").GetString() == action)
            .Select(step => $"{step.GetProperty("kind")}: {step.GetProperty("what")}"),
    ];

    /// <summary>The changes of the cluster itself, without those of its stored spec, version, soak or rotation.</summary>
    public static IReadOnlyList<string> WithoutRecords(this IEnumerable<string> changes) =>
        [.. changes.Where(change => !change.StartsWith("record: ", StringComparison.Ordinal))];

    public static IReadOnlyList<string> Texts(this Ended plan, string member) =>
        [.. plan.Summary.Json.GetProperty(member).EnumerateArray().Select(text => text.ToString())];

    /// <summary>Plans and bootstraps. The plan changes nothing, and its steps are the changes that the run records. Returns the plan.</summary>
    public static async Task<Ended> ShouldRunAsPlannedAsync(this Stage stage, params string[] options)
    {
        var before = (await stage.MutationsAsync()).Count;
        var plan = (await stage.RunAsync(["plan", "demo", .. options])).ShouldSucceed();
        (await stage.MutationsAsync()).Count.ShouldBe(before);
        plan.Texts("unreached").ShouldBeEmpty();
        plan.Texts("obstacles").ShouldBeEmpty();

        var run = (await stage.RunAsync(["bootstrap", "demo", .. options, "--speed", Stage.Speed])).ShouldSucceed();
        var recorded = await stage.ChangesAsync(run.Run);
        var unplanned = recorded.Except(plan.Steps()).Select(change => $"not planned: {change}");
        var undone = plan.Steps().Except(recorded).Select(step => $"not done: {step}");
        string.Join('\n', unplanned.Concat(undone)).ShouldBeEmpty();
        return plan;
    }

    public static async Task CreateConfigMapAsync(this Stage stage, string name, string space = "default")
    {
        var manifest = stage.Write($"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}, namespace: {space}}}");
        (await stage.KubectlAsync("apply", "-f", manifest)).ShouldSucceed();
    }

    public static async Task ShouldHaveNothingToDoAsync(this Stage stage) =>
        (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldSucceed().Steps().ShouldBeEmpty();
}
