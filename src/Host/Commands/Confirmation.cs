using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

/// <summary>The question that a terminal asks before an operation destroys something, costs money or changes the version.</summary>
internal sealed class Confirmation(HostClient host, ParseResult parsed, Operation operation, RunInput input, CancellationToken token)
{
    private string Cluster => input.Cluster;

    private PlanRequest BootstrapRequest => new(
        input.Text(BootstrapOperation.Spec), input.Flag(BootstrapOperation.AdoptDefaults), input.Flag(BootstrapOperation.StartEmpty));

    private bool AsksForMore => BootstrapRequest is { AdoptDefaults: true } or { StartEmpty: true } || HasSpec;

    private bool HasSpec => input.Text(BootstrapOperation.Spec).Length > 0;

    /// <summary>Prints the notices and warnings that no question will show.</summary>
    public async Task AnnounceAsync()
    {
        var mayAsk = Question.MayAsk(parsed);
        var isInQuestion = mayAsk && operation.Consent != Consent.None;
        if (!isInQuestion && operation.StartNotice(input) is { } notice)
            await Console.Error.WriteLineAsync(notice, CancellationToken.None);
        if (operation.Consent == Consent.Plan && AsksForMore && !mayAsk && await FindClusterAsync() is not null)
            await WarnOfBootstrapAsync("/plan?onlyChanged=true");
    }

    /// <summary>Null if there is nothing to ask. After a refusal, the person sees the new plan even if it has no loss.</summary>
    public async Task<Question?> QuestionAsync(bool wasRefused)
    {
        if (operation.Consent == Consent.None && !operation.AsksWithPlan)
            return null;

        var known = await FindClusterAsync();
        if (IsUnderWay(known))
            return null;

        return operation.Consent == Consent.Plan ? await OfBootstrapAsync(known, wasRefused) : await OfPlanAsync(wasRefused);
    }

    private async Task<Question?> OfPlanAsync(bool wasRefused)
    {
        var plan = await host.PostAsync<RunPreview>(parsed.ClusterPath($"/dry-run/{operation.Id}"), input.ToRequest(), token);
        if (plan.Losses.Count > 0 && !operation.AsksWithPlan)
            return new(plan.Losses) { Plan = plan.AcceptedLosses, Name = operation.Consent == Consent.LossesByName ? Cluster : null };

        return operation.AsksWithPlan || wasRefused ? WithWholePlan(plan) : null;
    }

    private Question WithWholePlan(RunPreview plan)
    {
        var title = $"Plan of the {operation.Command} of cluster '{Cluster}'{CloudName.Suffix(plan.Cloud)}.";
        return new([title, .. PlanText.Lines(plan, parsed.GetValue(CommonOptions.Verbose))]) { Plan = plan.AcceptedLosses };
    }

    private async Task<Question?> OfBootstrapAsync(ClusterLine? known, bool wasRefused)
    {
        if (known is null)
        {
            var cost = $"Cluster '{Cluster}' is new. Its machines are ordered on Exoscale and cost money.";
            return await IsRehearsalAsync() ? null : new([cost]);
        }

        // A stored spec can have losses too: those that a cancelled run has left.
        if (await WarnOfBootstrapAsync("/plan") is not { } plan)
            return null;
        if (plan.Losses.Count > 0)
            return new(plan.Losses) { Plan = plan.AcceptedLosses };
        if (wasRefused)
            return WithWholePlan(plan);

        var isDoubtful = plan.Warnings.Count > 0 && plan.Changes.Count > 0;
        return isDoubtful && !await IsRehearsalAsync() ? new([]) { Plan = plan.AcceptedLosses } : null;
    }

    /// <summary>Null if the plan is refused.</summary>
    private async Task<BootstrapPreview?> WarnOfBootstrapAsync(string route)
    {
        try
        {
            var plan = await host.PostAsync<BootstrapPreview>(parsed.ClusterPath(route), BootstrapRequest, token);
            foreach (var warning in plan.Warnings)
                await Console.Error.WriteLineAsync($"Warning: {warning}", CancellationToken.None);
            return plan;
        }
        catch (CommandException exception) when (exception.ExitCode == ExitCodes.BadInput)
        {
            // A new run is refused for the same reason. A run under way can still be rejoined.
            return null;
        }
    }

    private async Task<bool> IsRehearsalAsync() => (await host.GetAsync<HostView>("api/host", token)).IsRehearsal == true;

    /// <summary>The command rejoins that run, or is refused.</summary>
    private bool IsUnderWay(ClusterLine? cluster) =>
        cluster is not null && cluster.Runs.Any(run => run.Definition == operation.Id);

    private async Task<ClusterLine?> FindClusterAsync() =>
        (await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", token)).FirstOrDefault(known => known.Name == Cluster);
}
