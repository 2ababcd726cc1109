using System.Text.Json.Serialization;
using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>Whether one part of a cluster works. The key is the same in every snapshot.</summary>
/// <param name="Key">For example, <c>disk/prod-master-1</c>.</param>
/// <param name="Part">One word, such as <c>etcd</c> or <c>kube-proxy</c>.</param>
/// <param name="Node">Null if the part belongs to the whole cluster.</param>
internal sealed record Condition(string Key, string Part, string? Node = null)
{
    public ConditionState State { get; init; }

    public string Title { get; init; } = "";

    /// <summary>What was seen, or why nothing was.</summary>
    public string Cause { get; init; } = "";

    /// <summary>The remedies in sentences.</summary>
    public string Advice { get; init; } = "";

    public IReadOnlyList<Remedy> Remedies { get; init; } = [];

    public Condition Holds() => this with { State = ConditionState.True };

    public Condition Fails(string title, string cause) =>
        this with { State = ConditionState.False, Title = title, Cause = cause };

    public Condition Unknown(string reason) =>
        this with { State = ConditionState.Unknown, Title = "A part could not be read", Cause = reason };

    public Condition Advise(string advice, params IReadOnlyList<Remedy> remedies) =>
        this with { Advice = advice, Remedies = remedies };
}

[JsonConverter(typeof(JsonStringEnumConverter<ConditionState>))]
internal enum ConditionState
{
    [JsonStringEnumMemberName("unknown")]
    Unknown,

    [JsonStringEnumMemberName("true")]
    True,

    [JsonStringEnumMemberName("false")]
    False,
}
