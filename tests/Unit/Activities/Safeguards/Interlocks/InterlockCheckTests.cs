using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Activities.Tests.Safeguards.Interlocks;

public sealed class InterlockCheckTests
{
    [Theory]
    [InlineData("stop", "static-pod", "demo-master-1", false)]
    [InlineData("wipe", "machine", "demo-master-1", false)]
    [InlineData("delete", "etcd", null, false)]
    [InlineData("restart", "unit", null, false)]
    [InlineData("delete", "security-group", null, true)]
    [InlineData("delete", "ConfigMap", null, true)]
    [InlineData("delete", "widget", null, true)]
    public async Task A_change_is_made_only_if_it_is_classified(string verb, string kind, string? node, bool isMade)
    {
        var change = Change.Of(verb, kind, "infra-etcd.service", node);

        (await IsMadeAsync(change)).ShouldBe(isMade);
    }

    private static async Task<bool> IsMadeAsync(Change change)
    {
        var token = TestContext.Current.CancellationToken;
        await using var host = await TestHost.StartAsync();
        await host.LaunchMastersAsync();
        var run = await host.RunAsync("Test.MakeChange", ("cluster", "demo"), ("change", change.Data.ToJson()));

        await host.EndAsync(run);

        var incidents = await host.Instances.IncidentsAsync(run, cancellationToken: token);
        incidents.ShouldAllBe(incident => incident.Message.Contains("cannot determine what it would stop or delete"));
        return host.Script.Attempts > 0;
    }
}

[Activity("Test", "Test", "Makes the change that the test describes.", DisplayName = "Make change")]
public sealed class MakeChange : ClusterActivity
{
    [Input(DisplayName = "Change", Description = "The change's data, as JSON.")]
    public Input<string> Change { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var change = new Change(ChangeKind.Api, "A change", ChangeData.FromJson(scope.Context.Get(Change)!));
        return scope.ChangeAsync([change], () => Task.FromResult(scope.Service<Workflows.Steps.ProbeScript>().Act(scope.Context)));
    }
}
