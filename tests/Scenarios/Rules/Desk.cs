using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Rules;

/// <summary>One admin works through a server. The server's own machine is the second person.</summary>
internal sealed class Desk(Stage stage, HttpClient http)
{
    public const string Bare = "addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";
    public const string WithVolumes = "addOns: {coreDns: false, metricsServer: false, ingress: none, networkPolicies: false}";

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<Desk> OpenAsync(Stage stage)
    {
        var remote = await stage.ServeAsync(Token, role: "admin");
        var http = stage.Own(stage.Http(new(remote.Address)));
        http.DefaultRequestHeaders.Authorization = new("ApiKey", remote.Key);
        return new(stage, http);
    }

    public Task<JsonNode> PlanAsync(string operation, JsonObject inputs) => PostAsync($"api/clusters/demo/dry-run/{operation}", inputs);

    public async Task<string> StartAsync(string operation, JsonObject inputs, string query = "")
    {
        var body = inputs.DeepClone();
        body["cluster"] = "demo";
        body["acceptLosses"] = true;
        return $"{(await PostAsync($"workflows/{operation}{query}", body))["run"]}";
    }

    public async Task<string> StartOwnAsync() => $"{(await PostAsync("api/clusters/demo/runs", new { workflow = "mine", acceptLosses = true }))["run"]}";

    /// <summary>The open approval, or null if the run has ended or is suspended without one.</summary>
    public async Task<Line?> QuestionAsync(string run)
    {
        Line? open = null;
        await stage.UntilAsync(async () =>
        {
            open = (await stage.RunAsync("approvals")).Lines.FirstOrDefault(line => line["status"] == "open");
            return open is not null || await stage.StatusOfAsync(run) is "succeeded" or "failed" or "cancelled" or "suspended";
        });
        return open;
    }

    public async Task<HttpStatusCode> SteerAsync(string run, string action)
    {
        using var answer = await http.PostAsync($"api/runs/{run}/{action}", null, Token);
        return answer.StatusCode;
    }

    public Task ApproveAsync(Line approval) => stage.SucceedAsync($"approvals approve {approval["id"]} --reason checked");

    private async Task<JsonNode> PostAsync(string path, object body)
    {
        using var answer = await http.PostAsJsonAsync(path, body, Token);
        var text = await answer.Content.ReadAsStringAsync(Token);
        return answer.IsSuccessStatusCode ? JsonNode.Parse(text)! : throw new HttpRequestException(text);
    }
}

internal static class ClusterContent
{
    public static async Task CreateAsync(this Stage stage, string plural, string? space, string manifest)
    {
        (await stage.ApiClusterAsync()).Objects.Create(plural, space ?? "", Yaml.Parse(manifest)!.AsObject());
        await Pods.SettleAsync(stage);
    }

    public static Task NoteAsync(this Stage stage, string name) => stage.CreateAsync("configmaps", "default", $"metadata: {{name: {name}}}");

    public static async Task<bool> HasNoteAsync(this Stage stage, string name) =>
        (await stage.ApiClusterAsync()).Objects.Find("configmaps", "default", name) is not null;

    /// <summary>Returns the new backup's ID.</summary>
    public static async Task<string> BackUpAsync(this Stage stage)
    {
        await Task.Delay(TimeSpan.FromSeconds(2), stage.Clock);
        await stage.SucceedAsync("backup demo");
        return (await stage.BackupsAsync())[0];
    }

    public static async Task<List<string>> BackupsAsync(this Stage stage)
    {
        await using var records = stage.Records;
        return [.. (await records.Backups.ListAsync("demo")).Select(backup => backup.Id)];
    }

    public static async Task StartDatabaseAsync(this Stage stage)
    {
        await stage.KubectlSucceedsAsync("create namespace shop");
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Workloads.Database.Replace("default", "shop"))}");
        await stage.KubectlSucceedsAsync("rollout status statefulset database -n shop");
    }

    public static async Task<bool> HasInstanceAsync(this Stage stage, Guid id)
    {
        using var cloud = stage.Cloud();
        return await cloud.Instances.FindAsync(id, Desk.Token) is { IsLeaving: false };
    }
}
