using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>The status is <c>ok</c>, <c>warning</c>, <c>failed</c> or <c>unknown</c>. All but the first have a remedy.</summary>
internal sealed record DoctorLine(string Check, string Status, string Message, string? Remedy)
{
    public const string Failure = "failed";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The remedy, with its commands as data. Null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TextPart>? RemedyParts { get; init; }

    public static DoctorLine Of(Condition condition)
    {
        var status = Expectation.Of([condition], baseline: null, new(TimeSpan.Zero, TimeSpan.MaxValue)) switch
        {
            { Passes: true } => "ok",
            { Waits: true } => "unknown",
            _ => condition.IsDue ? "warning" : Failure,
        };
        return new(condition.Key, status, condition.Cause, condition.IsTrue ? null : condition.Advice)
        {
            RemedyParts = condition.AdviceParts,
        };
    }

    public static Condition Ok(string check, string message) => new Condition(check, check) { Cause = message }.Holds();

    public static Condition Warning(string check, string message, HintedText remedy) =>
        Failed(check, message, remedy) with { Kind = ConditionKind.Care };

    public static Condition Failed(string check, string message, HintedText remedy) =>
        new Condition(check, check).Fails("A check of the doctor fails", message).Advise(remedy);

    public static Condition Unknown(string check, string message, HintedText remedy) =>
        new Condition(check, check).Unknown(message).Advise(remedy);

    /// <summary>A check that gets no answer is unknown, and does not prevent the others.</summary>
    public static async Task<Condition> TryAsync(ClusterScope scope, string check, Func<string, Task<Condition>> look)
    {
        try
        {
            return await look(check).WaitAsync(Patience, scope.Clock, scope.CancellationToken);
        }
        catch (Exception exception)
            when (exception is MasterplanException or NotYetException or ExoscaleException or HttpRequestException or TimeoutException)
        {
            return Unknown(check, exception.Message, "Check this host's network and its key's policy, then ask again.");
        }
    }
}
