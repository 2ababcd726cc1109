using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store;

namespace Masterplan.Operations.Clusters.Runbooks;

/// <summary>Gives steps the mocks of their run, or else those of their workflow. Only a rehearsal gets any.</summary>
internal sealed class CannedResults(ISharedStore store, HostSetup host) : ICannedPrograms, ICannedResponses, ICannedObjects
{
    /// <summary>The input of a run that has results of its own, as JSON.</summary>
    public const string InputKey = "CannedResults";

    public static Task StoreAsync(ISharedStore store, string workflow, IReadOnlyList<CannedResult> results)
    {
        const string Put = "INSERT INTO Documents (Name, Json) VALUES (@p0, @p1) ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json";
        return store.WriteAsync(session => results.Count == 0
            ? session.Execute("DELETE FROM Documents WHERE Name=@p0", NameOf(workflow))
            : session.Execute(Put, NameOf(workflow), JsonSerializer.Serialize(results)));
    }

    public async Task<ProgramResult?> FindAsync(ActivityExecutionContext context, string cluster, string? node) =>
        await TakeAsync(context, cluster, node) switch
        {
            null => null,
            { Error: null } result => new(result.ExitCode, result.Output),
            { Error: CannedResult.Timeout } => new(-1, "") { Interruption = "was stopped at its timeout" },
            _ => new(-1, "") { Interruption = "has no result, because its node cannot be reached" },
        };

    public async Task<HttpResponseMessage?> FindAsync(ActivityExecutionContext context) =>
        await TakeAsync(context, cluster: null, node: null) switch
        {
            null => null,
            { Error: null } result => ResponseOf(result),
            { Error: CannedResult.Timeout } => throw new TimeoutException(),
            _ => throw new HttpRequestException("The server cannot be reached."),
        };

    public async Task<List<JsonObject>?> FindAsync(ActivityExecutionContext context, string cluster) =>
        await TakeAsync(context, cluster, node: null) switch
        {
            null => null,
            { Error: null } result => result.Objects,
            { Error: CannedResult.Timeout } => throw new RunbookException($"The API of cluster '{cluster}' has not answered in time."),
            _ => throw new RunbookException($"The API of cluster '{cluster}' cannot be reached."),
        };

    private static string NameOf(string workflow) => $"canned-results/{workflow}";

    /// <summary>That of the innermost embedded workflow, or of the run.</summary>
    private static string WorkflowOf(ActivityExecutionContext context) =>
        context.Activity is Workflow workflow ? workflow.DefinitionId : WorkflowOf(context.ParentActivityExecutionContext!);

    private static HttpResponseMessage ResponseOf(CannedResult result)
    {
        var type = result.Body?.GetValueKind() is null or JsonValueKind.String ? "text/plain" : "application/json";
        var content = new StringContent($"{result.Body}", Encoding.UTF8, type);
        var response = new HttpResponseMessage((HttpStatusCode)result.Status) { Content = content };
        foreach (var (name, value) in result.Headers)
        {
            if (name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase))
                content.Headers.ContentType = null;
            if (!response.Headers.TryAddWithoutValidation(name, value))
                content.Headers.TryAddWithoutValidation(name, value);
        }

        return response;
    }

    private async Task<CannedResult?> TakeAsync(ActivityExecutionContext context, string? cluster, string? node)
    {
        if (host.Cloud is not { IsRehearsal: true })
            return null;

        cluster ??= Turn.ClusterOf(context) ?? context.GetWorkflowInput<string>(RunInput.ClusterName);
        node ??= Turn.NodeOf(context) ?? context.GetWorkflowInput<string>("Node");
        var run = context.WorkflowExecutionContext;
        foreach (var (index, result) in (await ReadAsync(context)).Index())
        {
            var key = new StepProperty<int>($"Mock {index} of {result.Step} for {node ?? cluster}");
            var uses = run.Get(key);
            if (result.Step != context.Activity.Id || !result.IsFor(cluster, node) || uses >= result.Times)
                continue;

            if (result.Times is not null)
                run.Set(key, uses + 1);
            context.AddExecutionLogEntry("Warning", "This rehearsal has used mocks.");
            return result;
        }

        return null;
    }

    private async Task<List<CannedResult>> ReadAsync(ActivityExecutionContext context)
    {
        var name = NameOf(WorkflowOf(context));
        var json = context.GetWorkflowInput<string>(InputKey)
            ?? await store.WriteAsync(session => session.Scalar("SELECT Json FROM Documents WHERE Name=@p0", name) as string);
        return JsonSerializer.Deserialize<List<CannedResult>>(json ?? "[]") ?? [];
    }
}
