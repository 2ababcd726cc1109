using System.Text.Json.Serialization;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Findings;

/// <summary>Whether one part of a cluster works. The key is the same in every snapshot.</summary>
/// <param name="Key">For example, <c>disk/prod-master-1</c>.</param>
/// <param name="Part">One word, such as <c>etcd</c> or <c>kube-proxy</c>.</param>
/// <param name="Node">Null if the part belongs to the whole cluster.</param>
internal sealed record Condition(string Key, string Part, string? Node = null)
{
    public ConditionState State { get; init; }

    public ConditionKind Kind { get; init; }

    /// <summary>The cluster refuses work already.</summary>
    public bool IsGrave { get; init; }

    public string Title { get; init; } = "";

    /// <summary>What was seen, or why nothing was.</summary>
    public string Cause { get; init; } = "";

    /// <summary>The remedies in sentences.</summary>
    public string Advice { get; init; } = "";

    /// <summary>The same sentences, with their commands as data. Null if they have none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TextPart>? AdviceParts { get; init; }

    /// <summary>For a machine that is stopped, deleted or silent: the cause of every step that waits for it.</summary>
    [JsonIgnore]
    public Workflows.Steps.Cause.OfNode? Loss { get; init; }

    public IReadOnlyList<Remedy> Remedies { get; init; } = [];

    /// <summary>
    /// The key of the condition that causes this one, or the id of the run that does so on purpose.
    /// </summary>
    public string? ExplainedBy { get; init; }

    /// <summary>A fault of one of these parts, in the same place, explains this condition.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> DependsOn { get; init; } = [];

    /// <summary>This fault explains the findings of these parts: on its node, or everywhere if it has none.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Breaks { get; init; } = [];

    /// <summary>
    /// The check of repairs notifies of failed nodes, and knows how long they have been away.
    /// </summary>
    [JsonIgnore]
    public bool IsOfFailedNode { get; init; }

    /// <summary>The part is unknown because its test does not work. No baseline excuses that.</summary>
    [JsonIgnore]
    public bool IsUntestable { get; init; }

    /// <summary>No run causes this fault on purpose, so it is a finding also beside a run, which may be waiting for its end.</summary>
    [JsonIgnore]
    public bool IsNeverIntended { get; init; }

    /// <summary>The node that was too slow for this part to be tested. All such conditions of a node make one finding.</summary>
    [JsonIgnore]
    public string? SlowNode { get; init; }

    /// <summary>The nodes that the cause names.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Nodes { get => field ?? (Node is null ? [] : [Node]); init; }

    /// <summary>The webhook that refuses requests, if that is the fault.</summary>
    [JsonIgnore]
    public string? Webhook { get; init; }

    /// <summary>Only a workload has it: the number of its available pods.</summary>
    [JsonIgnore]
    public long? Available { get; init; }

    /// <summary>The subject of a notification about care. Null if it needs none.</summary>
    [JsonIgnore]
    public string? Alert { get; init; }

    [JsonIgnore]
    public string Text => $"{Cause} {Advice}".Trim();

    [JsonIgnore]
    public HintedText HintedAdvice => AdviceParts is null ? Advice : new HintedText(AdviceParts);

    [JsonIgnore]
    public HintedText Hinted => HintedText.Join(" ", Cause, HintedAdvice);

    [JsonIgnore]
    public bool IsTrue => State == ConditionState.True;

    [JsonIgnore]
    public bool IsFalse => State == ConditionState.False;

    [JsonIgnore]
    public bool IsUnknown => State == ConditionState.Unknown;

    [JsonIgnore]
    public bool HarmsHealth => !IsTrue && Kind is not (ConditionKind.Care or ConditionKind.Workload);

    /// <summary>A cause of bad health, and not a mere consequence.</summary>
    [JsonIgnore]
    public bool IsFinding => HarmsHealth && ExplainedBy is null;

    [JsonIgnore]
    public bool IsDue => IsFalse && Kind == ConditionKind.Care;

    public static string KeyOfProgram(string program, string node) => $"program/{program}/{node}";

    public Condition Holds() => this with { State = ConditionState.True };

    public Condition Fails(string title, string cause) =>
        this with { State = ConditionState.False, Title = title, Cause = cause };

    public Condition Unknown(string reason) =>
        this with { State = ConditionState.Unknown, Title = "A part could not be read", Cause = reason };

    /// <summary>For an unknown part of a node, whose test needs this program.</summary>
    public Condition Lacks(ProgramFault fault) =>
        this with { IsUntestable = true, ExplainedBy = KeyOfProgram(fault.Program, Node!) };

    public Condition Advise(HintedText advice, params IReadOnlyList<Remedy> remedies) =>
        this with { Advice = $"{advice}", AdviceParts = advice.Hints.Any() ? advice.Parts : null, Remedies = remedies };

    /// <summary>Adds a sentence, and the remedies that it names.</summary>
    public Condition AdviseAlso(HintedText advice, params IReadOnlyList<Remedy> remedies) =>
        Advise(HintedText.Join(" ", HintedAdvice, advice), [.. Remedies, .. remedies]);

    /// <summary>Advises one command. The effect completes its sentence, as in "restarts it".</summary>
    public Condition AdviseCommand(string command, string effect, string when = Remedy.Always) =>
        Advise($"{Hint.Of(command)} {effect}.", Remedy.Run(when, command));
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

[JsonConverter(typeof(JsonStringEnumConverter<ConditionKind>))]
internal enum ConditionKind
{
    /// <summary>Something that pods need, such as traffic or an add-on.</summary>
    [JsonStringEnumMemberName("service")]
    Service,

    [JsonStringEnumMemberName("machine")]
    Machine,

    /// <summary>A program on a node.</summary>
    [JsonStringEnumMemberName("component")]
    Component,

    /// <summary>A disk, a clock or etcd's data. No run breaks these on purpose.</summary>
    [JsonStringEnumMemberName("resource")]
    Resource,

    /// <summary>One of the spec's own health checks.</summary>
    [JsonStringEnumMemberName("check")]
    Check,

    /// <summary>The pods of any workload. Only the step 'Check health' counts them.</summary>
    [JsonStringEnumMemberName("workload")]
    Workload,

    /// <summary>Work that is due, such as a backup. The cluster is healthy all the same.</summary>
    [JsonStringEnumMemberName("care")]
    Care,
}
