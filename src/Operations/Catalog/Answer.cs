using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Catalog;

/// <summary>
/// What the sender of a request has said about the losses of its run: nothing, yes to a plan, or yes to everything.
/// Every command, route and form gets its consent here.
/// </summary>
/// <param name="AcceptsAll">The option --yes, or the field acceptLosses.</param>
/// <param name="ShownPlan">The field acceptedLosses of the plan that the person has seen.</param>
internal sealed record Answer(bool AcceptsAll, string? ShownPlan)
{
    /// <summary>The parameter or form field that sends <see cref="ShownPlan"/>.</summary>
    public const string PlanParameter = "acceptedLosses";

    public const string AboutPlanParameter = "The field of this name in the plan that a person has confirmed. An outdated one is refused.";

    /// <summary>Every operation takes this input, whether its workflow declares it or not.</summary>
    public static OperationInput AcceptLosses { get; } =
        new("AcceptLosses", InputKind.Flag, "Accept all losses. It has no effect with a saved plan.")
        {
            Option = "--yes",
            Joining = Joining.Any,
        };

    public bool HasPlan => !string.IsNullOrEmpty(ShownPlan);

    /// <summary>Whether a start was refused because its plan is outdated, or has losses that nobody has accepted.</summary>
    public static bool IsMissing(ConfigurationException refusal) => refusal.Faults.Any(fault => IsAbout(fault.Path));

    public static bool IsAbout(string path) => path == PlanParameter || path == AcceptLosses.Path;

    public static ConfigurationException Refusal(IEnumerable<Loss> losses)
    {
        var faults = losses.Select(loss => new ConfigurationFault(AcceptLosses.Path, loss.Text)).ToList();
        var list = string.Concat(faults.Select(fault => $"\n- {fault.Message}"));
        return new(faults, $"Nothing was started. Send {AcceptLosses.Path}: true to accept these losses:{list}");
    }

    /// <summary>Throws unless the answer covers the plan as it is now. A yes to everything needs no plan.</summary>
    public async Task<LossConsent> ConsentAsync(Func<Task<PlanOutline>> readPlan)
    {
        if (AcceptsAll && !HasPlan)
            return LossConsent.All;

        var plan = await readPlan();
        if (HasPlan && ShownPlan != plan.Digest)
            throw new ConfigurationException("Nothing was started", PlanParameter, "The plan has changed since it was shown.");
        if (!HasPlan && plan.NeedsConsent)
            throw Refusal(plan.Losses);

        return HasPlan ? LossConsent.Of(plan.Losses.Select(loss => loss.Id)) : LossConsent.None;
    }
}

/// <summary>The part of a plan that a start needs.</summary>
/// <param name="Digest">Changes whenever the plan or the stored spec does.</param>
/// <param name="Losses">All that the plan lists.</param>
/// <param name="NeedsConsent">Whether a start without an answer is refused.</param>
internal sealed record PlanOutline(string Digest, IReadOnlyList<Loss> Losses, bool NeedsConsent);

/// <summary>A plan needs the list of active runs, so plans are a higher layer.</summary>
internal interface IOperationPlans
{
    Task<PlanOutline> OutlineAsync(Operation operation, RunInput input, CancellationToken cancellationToken);
}
