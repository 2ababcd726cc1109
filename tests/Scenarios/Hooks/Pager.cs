using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;

namespace Masterplan.Scenarios.Hooks;

/// <summary>Receives the requests of the workflow 'pager', as in "before worker-1 upgrade".</summary>
internal sealed class Pager
{
    public const string Hook = "{name: pager, before: pager, after: pager}";

    private readonly Stage _stage;
    private readonly string _url;

    public Pager(Stage stage)
    {
        _stage = stage;
        _url = stage.Listen(context =>
        {
            var call = $"{context.Request.Query["call"]}".Replace("demo-", "").Trim();
            Calls.Add(call);
            Machines[call] = $"{context.Request.Query["machine"]}";
            context.Response.StatusCode = Refuses(call) ? 500 : 200;
            return Task.CompletedTask;
        });
    }

    public List<string> Calls { get; } = [];

    /// <summary>The address and the instance id of each call.</summary>
    public Dictionary<string, string> Machines { get; } = [];

    public Predicate<string> Refuses { get; set; } = _ => false;

    public static string Spec(Stage stage, string hooks, int masters = 1, int workers = 1) =>
        stage.Write($"{File.ReadAllText(stage.Spec(masters, workers))}\nhooks: [{hooks}]");

    public static async Task<Pager> InstallAsync(Stage stage, string hooks = Hook, int masters = 1, int workers = 1)
    {
        await stage.BootstrapAsync(masters, workers);
        var pager = new Pager(stage);
        await pager.PublishAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", Spec(stage, hooks, masters, workers))).ShouldSucceed();
        return pager;
    }

    /// <summary>The steps follow the request.</summary>
    public Task PublishAsync(params JsonObject[] steps)
    {
        var url = _url + "?call=${input:Tag}${input:Phase}+${input:Node}+${input:Reason}+${input:Outcome}"
            + "&machine=${input:PublicAddress}+${input:InstanceId}";
        return Runbook.ImportAsync(_stage, $$"""
            {"definitionId": "pager",
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"},
                        {"name": "Reason", "type": "String"}, {"name": "Phase", "type": "String"},
                        {"name": "PublicAddress", "type": "String"}, {"name": "InstanceId", "type": "String"},
                        {"name": "Outcome", "type": "String"}, {"name": "Tag", "type": "String", "defaultValue": ""}],
             "root": {"id": "All", "type": "Elsa.Sequence",
                      "activities": {{new JsonArray([Runbook.Step("Elsa.SendHttpRequest", new { url }), .. steps])}} } }
            """);
    }
}
