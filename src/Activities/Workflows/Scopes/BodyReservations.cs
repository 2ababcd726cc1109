using System.Text.Json.Serialization;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>
/// The places in a run that have asked for its locks and cordons. A place lists the executions with the port Failed, from a step outwards.
/// </summary>
internal sealed class BodyReservations(ActivityExecutionContext context, string cluster)
{
    public const string Lock = "disruption lock";
    public const string RebootLock = "reboot lock";

    private JsonProperty<List<Taker>> Property => new($"Claims on {cluster}");

    /// <summary>Null outside the steps of a run. The reservation of a cordon is its node's name.</summary>
    public static BodyReservations? Of(ClusterScope scope) =>
        scope is { IsInStep: true, Preview: null } ? new(scope.Context, scope.Cluster) : null;

    public void Note(string reservation)
    {
        var place = new List<string>();
        for (var owner = context; owner is not null; owner = owner.ParentActivityExecutionContext)
        {
            if (owner.Activity is IMayFail)
                place.Add(owner.Id);
        }

        var all = Read();
        if (!all.Exists(known => known.Reservation == reservation && known.Place.SequenceEqual(place)))
            Write([.. all, new(reservation, place)]);
    }

    public void Forget(string reservation) => Remove(known => known.Reservation == reservation);

    public void ForgetBody(string body) => Remove(known => known.Place.Contains(body));

    /// <summary>Null if no step has noted the reservation: a child run has taken it, or the host crashed before the checkpoint.</summary>
    public bool? IsOnlyOf(string body, string reservation)
    {
        var takers = Read().FindAll(known => known.Reservation == reservation);
        return takers.Count == 0 ? null : takers.TrueForAll(taker => taker.Place.Contains(body));
    }

    private void Remove(Predicate<Taker> isOver)
    {
        var all = Read();
        if (all.RemoveAll(isOver) > 0)
            Write(all);
    }

    private List<Taker> Read() => context.WorkflowExecutionContext.Get(Property) ?? [];

    private void Write(List<Taker> all) => context.WorkflowExecutionContext.Set(Property, all);

    private sealed record Taker([property: JsonPropertyName("Claim")] string Reservation, List<string> Place);
}
