using System.Text.Json;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Plans;
using Masterplan.Rehearsals.Harness;
using Masterplan.Simulator.Checks;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Kit;

/// <summary>Each step of the palette, drawn alone, refuses before its first change or does what its plan has listed.</summary>
public sealed class PaletteSweepTests : IAsyncDisposable
{
    private Stage? _stage;
    private string _untouched = "";
    private List<string> _masters = [];
    private int _runs;

    /// <summary>A step that takes a node also meets a cluster that has no second master to spare.</summary>
    public static TheoryData<string, int> Steps =>
    [
        .. from step in PaletteCases.Steps.OrderBy(step => step.Key, StringComparer.Ordinal)
           from masters in (int[])(step.Value.IsSubclassOf(typeof(NodeActivity)) ? [1, 3] : [3])
           select (step.Key, masters),
    ];

    private Stage Stage => _stage!;

    public ValueTask DisposeAsync() => _stage?.DisposeAsync() ?? default;

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Steps))]
    public async Task A_step_is_safe_alone(string step, int masters)
    {
        var findings = new List<string>();
        foreach (var inputs in PaletteCases.Of(PaletteCases.Steps[step]))
        {
            await PrepareAsync(masters);
            findings.AddRange((await TryAsync(step, inputs)).Select(finding => $"{step} {PaletteCases.Describe(inputs)}: {finding}"));
        }

        string.Join('\n', findings).ShouldBeEmpty();
        _runs.ShouldBePositive("Publishing has refused every case.");
    }

    /// <summary>A cluster serves the next case too, unless a case has changed it.</summary>
    private async Task PrepareAsync(int masters)
    {
        if (_stage is not null)
            return;

        _stage = new();
        await Stage.BootstrapAsync(masters, workers: 2);
        _masters = [.. Enumerable.Range(1, masters).Select(number => $"demo-master-{number}")];
        _untouched = await FingerprintAsync();
    }

    private async Task<List<string>> TryAsync(string step, Dictionary<string, object> inputs)
    {
        if (!await TryPublishAsync(step, inputs))
            return [];

        var planned = await Stage.RunAsync([.. Run, "--dry-run"]);
        if (planned.Lines.Count == 0)
            return [$"Its plan fails: {planned.Errors}"];

        var run = await RunForAnHourAsync();
        var id = run.Lines[0]["run"];
        if (id.Length == 0)
            return await JudgeRefusedStartAsync(planned, run);

        var plan = JsonSerializer.Deserialize<RunPreview>(planned.Summary.Text, JsonSerializerOptions.Web)!;
        var changes = await Stage.ChangesAsync(id);
        var isTouched = await FingerprintAsync() != _untouched;
        var findings = Compare(plan, run, changes, isTouched).ToList();
        if (run.ExitCode != 0)
            await Stage.RunAsync("runs", "cancel", id);
        if (!isTouched && changes.Count == 0)
            return findings;

        findings.AddRange(await RecoverAsync(plan));
        await Stage.DisposeAsync();
        _stage = null;
        return findings;
    }

    /// <summary>A start refuses a node that cannot exist.</summary>
    private async Task<List<string>> JudgeRefusedStartAsync(Ended planned, Ended run)
    {
        if (run.ExitCode != 2 || planned.ExitCode == 0)
            return [$"Its plan ends with {planned.ExitCode}, but no run starts: {run}"];

        return await FingerprintAsync() == _untouched ? [] : ["The refused start has changed the cluster or its records."];
    }

    /// <summary>Some steps wait without a deadline.</summary>
    private async Task<Ended> RunForAnHourAsync()
    {
        _runs++;
        using var running = Stage.Start(Run);
        var ending = running.EndAsync();
        try
        {
            return await ending.WaitAsync(TimeSpan.FromHours(1), Stage.Clock);
        }
        catch (TimeoutException) when (!ending.IsFaulted)
        {
            return await running.KillAsync();
        }
    }

    private async Task<bool> TryPublishAsync(string step, Dictionary<string, object> inputs)
    {
        try
        {
            var quick = new Dictionary<string, object>(inputs) { ["deadline"] = "00:05:00", ["expires"] = "00:01:00" };
            if (step != "WaitForApproval")
                quick.Remove("expires");

            await ImportAsync(Stage, Chain((Step(step, quick), "Done")));
            return true;
        }
        catch (Runtime.Definitions.DefinitionException)
        {
            return false;
        }
    }

    private static IEnumerable<string> Compare(RunPreview plan, Ended run, IReadOnlyList<string> changes, bool isTouched)
    {
        if (isTouched && changes.Count == 0)
            yield return "It has changed the cluster or its records, and lists no change.";

        if (run.ExitCode == 0)
        {
            var isComparable = plan.NotPreviewed.Count == 0 || changes.Count > 0;
            foreach (var difference in isComparable ? PlanComparison.Differences(plan, changes).Take(3) : [])
                yield return $"It has succeeded, but {difference}";
            foreach (var obstacle in plan.Obstacles)
                yield return $"It has succeeded, but its plan has stopped: {obstacle}";
            yield break;
        }

        var refusal = run.ExitCode == 3 ? string.Join(' ', run.Incidents) : run.ToString();
        if (changes.Count > 0)
            yield return $"It has stopped after {changes.Count} changes, such as \"{changes[0]}\": {refusal}";
        else if (plan.Obstacles.Count == 0 && !refusal.Contains("Not done after", StringComparison.Ordinal) && plan.Steps.Count > 0)
            yield return $"Its plan lists changes, but the run refuses: {refusal}";
    }

    /// <summary>Whoever lets a plan delete every master means a teardown.</summary>
    private async Task<IEnumerable<string>> RecoverAsync(RunPreview plan)
    {
        var deleted = plan.Steps.Where(one => one is { Verb: "delete", SubjectKind: "instance" }).Select(one => one.SubjectName);
        if (_masters.Except(deleted).Any())
            return await new PrintedRemedies(Stage).FollowAsync() is [_, ..] left ? [$"The remedies do not lead back. {left}"] : [];

        var teardown = await Stage.RunAsync("teardown", "demo", "--yes");
        return teardown.ExitCode == 0 ? [] : [$"The teardown does not end: {teardown}"];
    }

    /// <summary>The cloud's own count of changes, the stored spec and version, and the keys.</summary>
    private async Task<string> FingerprintAsync()
    {
        var mutations = (await Stage.MutationsAsync()).WithoutGroups();
        await using var records = Stage.Records;
        var cluster = (await records.Clusters.FindAsync("demo"))!;
        var keys = records.Secrets().Where(secret => secret.Key is "clusters/demo/authorities/rotation" or "clusters/demo/encryption-keys");
        return $"{mutations} {cluster.Version} {cluster.Resolved} {records.Upgrade()} {string.Concat(keys)}";
    }
}
