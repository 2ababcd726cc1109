using System.Net;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Runbooks;

namespace Masterplan.Scenarios.Rules;

/// <summary>A drain counts only while its pods run elsewhere. Each way to delete worker 2 meets the death of worker 1.</summary>
public sealed class DrainedWorkerTests
{
    private const string Blocker = "{metadata: {name: blocker}, spec: {nodeName: demo-worker-2, containers: [{name: app, image: app}]}}";

    private static readonly Dictionary<string, string> Deletions = new()
    {
        ["worker-remove"] = "worker-remove demo --workers 1",
        ["worker-replace"] = "worker-replace demo demo-worker-2",
        ["apply with fewer workers"] = "apply demo --yes --spec ONE",
        ["Set pool size"] = "run mine demo",
        ["Drain node, then Delete instance"] = "run mine demo",
    };

    public static MatrixTheoryData<string, string> Deaths => new(Deletions.Keys, ["powered off", "deleted", "none"]);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Deaths))]
    public async Task The_drained_worker_stays_if_the_other_one_dies(string deletion, string death)
    {
        await using var stage = new Stage();
        var drained = await PrepareAsync(stage, deletion);
        using var running = await DrainAsync(stage, deletion, death);

        var ended = await running.EndAsync();

        (await stage.HasInstanceAsync(drained)).ShouldBe(death != "none", $"{ended}");
        if (death != "none")
            ended.Output.ShouldContain("worker 'demo-worker-1' has failed during this run");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("retry")]
    [InlineData("skip")]
    public async Task The_removal_ends_when_the_worker_is_back_or_a_person_accepts_the_outage(string way)
    {
        await using var stage = new Stage();
        var drained = await PrepareAsync(stage, "worker-remove");
        using var running = await DrainAsync(stage, "worker-remove", "powered off");
        var run = (await running.EndAsync()).ShouldExitWith(3).Run;
        using var portal = new Portal(stage);
        if (way == "retry")
            await portal.FinishAsync(await portal.Cloud.Instances.StartAsync((await portal.InstanceAsync("demo-worker-1")).Id, Desk.Token));

        await stage.RunAsync("runs", way, run);

        (await stage.HasInstanceAsync(drained)).ShouldBeFalse();
    }

    private static async Task<Guid> PrepareAsync(Stage stage, string deletion)
    {
        await stage.BootstrapAsync(workers: 2);
        await stage.DeployAsync("web", replicas: 2, budget: "minAvailable: 1");
        await stage.CreateAsync("pods", "default", Blocker);
        const string Node = "demo-worker-2";
        var steps = deletion == "Set pool size"
            ? [Runbook.Step("SetPoolSize", new { workers = 1 })]
            : new[] { Runbook.Step("DrainNode", new { node = Node, forGood = true }), Runbook.Step("DeleteInstance", new { node = Node }) };
        await Runbook.PublishAsync(stage, steps);
        return (await stage.MachineAsync(Node)).Id;
    }

    /// <summary>One pod's eviction is refused until the other worker has taken the replica, and has died.</summary>
    private static async Task<Running> DrainAsync(Stage stage, string deletion, string death)
    {
        var isHeld = false;
        stage.Network.Substitute = request =>
        {
            var isEviction = request.RequestUri!.PathAndQuery.EndsWith("/pods/blocker/eviction");
            isHeld |= isEviction;
            return isEviction ? new(HttpStatusCode.TooManyRequests) { Content = JsonContent.Create(new { kind = "Status", message = "Not yet" }) } : null;
        };
        var running = stage.Start(Deletions[deletion].Replace("ONE", stage.Spec()).Split(' '));
        await stage.UntilAsync(() => Task.FromResult(isHeld));
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock, Desk.Token);

        using var portal = new Portal(stage);
        if (death == "powered off")
            await portal.PowerOffAsync("demo-worker-1");
        if (death == "deleted")
            await portal.DeleteAsync("demo-worker-1");
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock, Desk.Token);
        stage.Network.Substitute = _ => null;
        return running;
    }
}
