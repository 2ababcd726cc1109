using Masterplan.Activities.Workflows.Runbooks;

namespace Masterplan.Operations.Clusters.Runbooks;

/// <summary>What a command, Job, HTTP request or 'Get objects' yields in a rehearsal. The step is an id.</summary>
internal sealed record CannedResult(string Step)
{
    public const string Timeout = "timeout";
    public const string Unreachable = "unreachable";

    /// <summary>Null matches each cluster.</summary>
    public string? Cluster { get; init; }

    /// <summary>With or without the cluster's name. Null matches each execution of the step.</summary>
    public string? Node { get; init; }

    /// <summary>How often it applies to each cluster and node of a run. Null sets no limit.</summary>
    public int? Times { get; init; }

    public string? Error { get; init; }

    public int ExitCode { get; init; }

    public string Output { get; init; } = "";

    public int Status { get; init; }

    public JsonNode? Body { get; init; }

    public Dictionary<string, string> Headers { get; init; } = [];

    public List<JsonObject> Objects { get; init; } = [];

    public CannedResult Masked(Func<string, string> hide) => this with
    {
        Output = hide(Output),
        Body = StepValues.Map(Body, hide),
        Headers = Headers.ToDictionary(header => header.Key, header => hide(header.Value)),
        Objects = Objects.ConvertAll(item => StepValues.Map(item, hide)!.AsObject()),
    };

    public bool IsFor(string? cluster, string? node) =>
        (Cluster is null || Cluster == cluster) && (Node is null || Node == node || $"{cluster}-{Node}" == node);
}
