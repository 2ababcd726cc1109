using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Selftest;

/// <summary>The status is <c>running</c>, <c>passed</c>, <c>failed</c> or <c>cancelled</c>. It has no secrets.</summary>
internal sealed record SelftestReport(string Cluster, string Status, string Cloud, string Zone)
{
    public const string Cancelled = "cancelled";

    public Dictionary<string, string> Versions { get; init; } = [];

    public DateTimeOffset StartedAt { get; init; }

    public double Seconds { get; init; }

    /// <summary>The run of the tests.</summary>
    public string? Run { get; init; }

    /// <summary>The run that follows the tests.</summary>
    public string? TeardownRun { get; init; }

    /// <summary>Whether a part of the cluster may still exist, and cost money.</summary>
    public bool MayCostMoney { get; init; }

    public IReadOnlyList<StageResult> Stages { get; init; } = [];

    public IReadOnlyList<QuestionLine> Questions { get; init; } = [];

    /// <summary>Of all calls that this host made meanwhile.</summary>
    public IReadOnlyList<UnexpectedAnswer> UnexpectedAnswers { get; init; } = [];

    [JsonIgnore]
    public int ExitCode => Status switch
    {
        StageResult.Passed => ExitCodes.Success,
        Cancelled => ExitCodes.Cancelled,
        _ => ExitCodes.Failed,
    };
}

/// <summary>The answer of an unsettled question says why it is still open.</summary>
internal sealed record QuestionLine(string Id, string Question, bool IsSettled, string Answer);

/// <summary>The status is null if no answer came. Equal answers are counted.</summary>
internal sealed record UnexpectedAnswer(string Call, int? Status, string Why, string Answer, int Times);
