namespace Masterplan.Host.Clusters.Runbooks;

/// <summary>What a command, Job or HTTP request yields in a rehearsal. The step is an id.</summary>
internal sealed record CannedResult(string Step)
{
    public const string Timeout = "timeout";
    public const string Unreachable = "unreachable";

    /// <summary>With or without the cluster's name. Null matches each execution of the step.</summary>
    public string? Node { get; init; }

    /// <summary>How often it applies to each node of a run. Null sets no limit.</summary>
    public int? Times { get; init; }

    public string? Error { get; init; }

    public int ExitCode { get; init; }

    public string Output { get; init; } = "";

    public int Status { get; init; }

    public JsonNode? Body { get; init; }

    public Dictionary<string, string> Headers { get; init; } = [];

    public bool IsFor(string? cluster, string? node) => Node is null || Node == node || $"{cluster}-{Node}" == node;
}
