using System.ComponentModel;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Api;

/// <summary>A run as its caller sees it.</summary>
internal sealed record RunResult(string Run, string Definition, string Status)
{
    [Description("Why the run is suspended, or has ended without success.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    [Description("The first failure that the workflow of a succeeded run has handled.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? HandledFailure { get; init; }

    [Description("The workflow's outputs.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, object?>? Outputs { get; init; }

    [Description("The last response that the workflow has written.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HttpAnswer? Answer { get; init; }

    /// <summary>A workflow that has answered with an error has failed its caller, however its run ends.</summary>
    [JsonIgnore]
    public int StatusCode => Status switch
    {
        RunLine.UnderWay or "paused" => StatusCodes.Status202Accepted,
        "succeeded" when Answer is not { StatusCode: >= StatusCodes.Status400BadRequest } => StatusCodes.Status200OK,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>The caller of an open endpoint learns only the status.</summary>
    public RunResult For(ClaimsPrincipal caller) =>
        caller.MayCall(Definition, AccessRole.Viewer) ? this : new(Run, Definition, Status);
}

internal sealed class RunResultReader(IRunResults results, IWorkflowInstances instances, RunDetails details) : IDisposable
{
    /// <summary>The waits of many callers can end at once, and each reading needs a connection to the database.</summary>
    private readonly SemaphoreSlim _turns = new(4);

    public async Task<(RunResult Result, KeptResult Kept)> ReadAsync(string id, CancellationToken token)
    {
        await _turns.WaitAsync(token);
        try
        {
            var kept = await results.FindAsync(id, token) ?? throw new RunNotFoundException(id);
            return (await ResultOfAsync(kept, token), kept);
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose() => _turns.Dispose();

    private async Task<RunResult> ResultOfAsync(KeptResult kept, CancellationToken token)
    {
        var run = kept.Run;
        var open = run.FinishedAt is null ? await instances.IncidentsAsync(run.Id, cancellationToken: token) : [];
        var status = RunLine.StatusOf(run, open.Count);
        var hasProblem = status is RunLine.Suspended or "failed" or "cancelled";
        return new(run.Id, run.DefinitionId, status)
        {
            Problem = hasProblem ? (await details.ReadAsync(run.Id, token)).Problem : null,
            HandledFailure = RunLine.HandledFailureOf(run),
            Outputs = run.Output.Count > 0 ? run.Output : null,
            Answer = kept.LastAnswer,
        };
    }
}
