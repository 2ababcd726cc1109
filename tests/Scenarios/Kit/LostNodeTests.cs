using System.Text.Json;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Kit;

/// <summary>Each step of the palette meets a node that is stopped, deleted or silent. If the step then waits, it has to name that cause.</summary>
public sealed class LostNodeTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(5);

    private static readonly Dictionary<string, string> Sentences = new()
    {
        ["stopped"] = "is powered off",
        ["deleted"] = "is deleted",
        ["silent"] = "does not answer",
    };

    private static readonly string[] MachineCauses = ["machine-stopped", "machine-deleted", "machine-silent", "quorum-lost"];

    /// <summary>A worker, one master of three, and the only master.</summary>
    private static readonly (string Node, int Masters)[] Victims = [("demo-worker-1", 3), ("demo-master-1", 3), ("demo-master-1", 1)];

    public static TheoryData<string, string> Rows =>
        [.. from step in PaletteCases.Steps.Keys.Order(StringComparer.Ordinal) from fault in Sentences.Keys select (step, fault)];

    [Theory]
    [InlineData("WaitForNodesReady", "deleted", "demo-worker-1", 3)]
    [InlineData("WaitForControlPlane", "silent", "demo-master-1", 3)]
    [InlineData("PushManifest", "stopped", "demo-master-1", 1)]
    public async Task These_steps_wait_for_the_lost_node(string step, string fault, string node, int masters)
    {
        var cell = await TryAsync(step, fault, node, masters);

        cell.HasWaited.ShouldBeTrue();
        cell.Finding.ShouldBeNull();
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Rows))]
    public async Task A_step_names_the_lost_node_and_its_first_remedy_heals_the_cluster(string step, string fault)
    {
        var findings = new List<string>();
        foreach (var (node, masters) in Victims)
        {
            var cell = await TryAsync(step, fault, node, masters);
            if (cell.HasWaited)
                TestContext.Current.SendDiagnosticMessage($"cell {step} {fault} {node} {masters}: {(cell.Finding is null ? "passes" : "fails")}");
            if (cell.Finding is not null)
                findings.Add($"{node} with {masters} masters: {cell.Finding}");
        }

        string.Join('\n', findings).ShouldBeEmpty();
    }

    private static async Task<(bool HasWaited, string? Finding)> TryAsync(string step, string fault, string node, int masters)
    {
        await using var stage = new Stage();
        if (!await TryPrepareAsync(stage, step, node, masters))
            return (false, null);

        await BreakAsync(stage, node, fault);
        var began = stage.Clock.GetUtcNow();
        var run = await RunAsync(stage);
        var waits = run.Lines.Where(line => line.Event is "Waiting" or "Attempt failed").Select(line => line["message"]).ToList();
        if (run.ExitCode != 3 || waits.Count == 0)
            return (false, null);

        var cause = $"The instance of '{node}' {Sentences[fault]}.";
        var incident = run.Summary.Json.GetProperty("incidents")[0];
        var isNamed = $"{incident.GetProperty("message")}".Contains(cause, StringComparison.Ordinal);
        var remedy = incident.GetProperty("remedies")[0].Deserialize<Remedy>(JsonSerializerOptions.Web)!;
        var isOfMachine = $"{incident.GetProperty("subject")}" == node && MachineCauses.Contains($"{incident.GetProperty("cause")}");
        if (!isNamed || !isOfMachine)
            return await SuspendsAnywayAsync(step, node, masters) ? (false, null) : (true, $"It does not name the cause: {incident}");

        // These steps follow another run, which a person may continue while they wait.
        var mustStop = fault == "deleted" && !(step is "RunOperation" or "SetPoolSize" && masters > 1);
        if (mustStop && stage.Clock.GetUtcNow() - began > Deadline * 0.8)
            return (true, $"It has waited until its deadline: {run.Incidents[0]}");
        if (!mustStop && !waits.Exists(wait => wait.Contains(cause, StringComparison.Ordinal)))
            return (true, $"It does not name the cause while it waits: {waits[^1]}");

        return (true, await FollowAsync(stage, run.Run, node, remedy));
    }

    private static async Task<bool> TryPrepareAsync(Stage stage, string step, string node, int masters)
    {
        await stage.BootstrapWithBackupAsync(stage.Spec(masters, workers: 2));
        var inputs = PaletteCases.Of(PaletteCases.Steps[step]).First();
        inputs["deadline"] = $"{Deadline}";
        if (PaletteCases.Steps[step].GetProperty("Node") is not null)
            inputs["node"] = node;
        if (step == "PushManifest")
            inputs["manifest"] = "kube-proxy";
        if (step == "WaitForApproval")
            inputs["expires"] = "00:01:00";

        try
        {
            await ImportAsync(stage, Chain((Step(step, inputs), "Done")));
            return true;
        }
        catch (Runtime.Definitions.DefinitionException)
        {
            return false;
        }
    }

    /// <summary>Kubernetes notices a lost node within a minute.</summary>
    private static async Task BreakAsync(Stage stage, string node, string fault)
    {
        using var portal = new Portal(stage);
        await (fault switch
        {
            "stopped" => portal.PowerOffAsync(node),
            "deleted" => portal.DeleteAsync(node),
            _ => stage.HangAsync(node),
        });
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock);
    }

    /// <summary>Some steps wait without a deadline.</summary>
    private static async Task<Ended> RunAsync(Stage stage)
    {
        using var running = stage.Start(Run);
        var ending = running.EndAsync();
        try
        {
            return await ending.WaitAsync(Deadline * 4, stage.Clock);
        }
        catch (TimeoutException) when (!ending.IsFaulted)
        {
            return await running.KillAsync();
        }
    }

    /// <summary>The control: such a step waits for something else than the node.</summary>
    private static async Task<bool> SuspendsAnywayAsync(string step, string node, int masters)
    {
        await using var stage = new Stage();
        await TryPrepareAsync(stage, step, node, masters);
        var run = await RunAsync(stage);
        return run.ExitCode == 3 && run.Lines.Any(line => line.Event is "Waiting" or "Attempt failed");
    }

    /// <summary>Returns what is still wrong. A step that has changed something before it stopped may need more than the remedy.</summary>
    private static async Task<string?> FollowAsync(Stage stage, string run, string node, Remedy remedy)
    {
        var hasChanges = (await stage.ChangesAsync(run)).Count > 0;
        using var portal = new Portal(stage);
        if (remedy.When == "machine-stopped")
            await portal.FinishAsync(await portal.Cloud.Instances.StartAsync((await portal.InstanceAsync(node)).Id));
        if (remedy.When == "machine-hangs")
            await portal.RebootAsync(node);

        foreach (var command in remedy.Commands.Where(command => command is not ["runs", "retry", ..]))
        {
            var typed = await stage.RunAsync(command);
            if (typed.ExitCode != 0)
                return $"Its first remedy fails: {typed}";
        }

        await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock);
        var status = await stage.RunAsync("status", "demo");
        var findings = status.Summary.Json.GetProperty("findings").EnumerateArray().Select(finding => $"{finding.GetProperty("key")}");
        var isHealed = hasChanges ? !findings.Contains($"machine/{node}") : status.Summary["health"] == "healthy";
        if (!isHealed)
            return $"After its first remedy, the cluster is {status.Summary["health"]}: {status.Summary["findings"]}";
        if (!hasChanges)
            return null;

        foreach (var open in status.Summary.Json.GetProperty("runs").EnumerateArray())
            await stage.RunAsync("runs", "cancel", $"{open.GetProperty("id")}");
        return await new PrintedRemedies(stage).FollowAsync() is [_, ..] left ? $"The remedies do not lead back. {left}" : null;
    }
}
