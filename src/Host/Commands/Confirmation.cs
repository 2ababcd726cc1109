using Masterplan.Activities.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

/// <summary>Asks in a terminal before a run destroys something, costs money or changes the version.</summary>
internal sealed class Confirmation(HostClient host, ParseResult parsed, Operation operation, RunInput input)
{
    /// <summary>The losses that the question has listed. Without a question, all are accepted.</summary>
    public LossConsent Accepted { get; private set; } = LossConsent.All;

    /// <summary>Nothing is at stake in a rehearsal, so this can wait until the run has ended.</summary>
    public string? LaterAdvice { get; private set; }

    private string Cluster => input.Cluster;

    private bool MayAsk => Question.MayAsk(parsed);

    public async Task<bool> IsGivenAsync(CancellationToken cancellationToken)
    {
        if (operation.Consent == Consent.Plan)
            return await OfBootstrapAsync(cancellationToken) is not { } question || await question.AskAsync(cancellationToken);
        if (operation.Consent != Consent.None && MayAsk && !IsUnderWay(await FindClusterAsync(cancellationToken)))
            return await AcceptsLossesAsync(cancellationToken);
        if (operation.StartNotice(input) is { } notice)
            await Console.Error.WriteLineAsync(notice, CancellationToken.None);
        if (operation.AsksWithPlan && MayAsk && !IsUnderWay(await FindClusterAsync(cancellationToken)))
            return await new Question(await PlanAsync(cancellationToken)).AskAsync(cancellationToken);
        return true;
    }

    private async Task<IReadOnlyList<string>> PlanAsync(CancellationToken cancellationToken)
    {
        host.Patience += RunPreviews.Patience;
        if (await DryRunAsync(cancellationToken) is not { } plan)
            return ["The server is too old to show the plan."];

        Accepted = RunPreview.ConsentTo(plan);
        var title = $"Plan of the {operation.Command} of cluster '{Cluster}'{CloudName.Suffix(plan.Cloud)}.";
        return [title, .. PlanText.Lines(plan, parsed.GetValue(CommonOptions.Verbose))];
    }

    /// <summary>Null if the server is too old.</summary>
    private async Task<RunPreview?> DryRunAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await host.PostAsync<RunPreview>(parsed.ClusterPath($"/dry-run/{operation.Id}"), input.ToRequest(), cancellationToken);
        }
        catch (CommandException exception) when (exception.IsUnknownRoute)
        {
            return null;
        }
    }

    /// <summary>Null if there is nothing to ask. The warnings about a changed spec are printed in any case.</summary>
    private async Task<Question?> OfBootstrapAsync(CancellationToken cancellationToken)
    {
        var spec = input.Text(BootstrapOperation.Spec);
        var request = new PlanRequest(spec, input.Flag(BootstrapOperation.AdoptDefaults), input.Flag(BootstrapOperation.StartEmpty));
        var asksForMore = spec.Length > 0 || request.AdoptDefaults || request.StartEmpty;
        if (parsed.GetValue(CommonOptions.Json) && !asksForMore)
            return null;
        var known = await FindClusterAsync(cancellationToken);
        if (known is null && spec.Length == 0)
            await AdviseOfDefaultsAsync(cancellationToken);
        if (!MayAsk && !asksForMore)
            return null;
        var preview = known is not null && (asksForMore || !IsUnderWay(known)) ? await PreviewAsync(request, cancellationToken) : null;
        foreach (var warning in preview?.Warnings ?? [])
            await Console.Error.WriteLineAsync($"Warning: {warning}", CancellationToken.None);
        if (!MayAsk || IsUnderWay(known))
            return null;
        if (preview is not null)
            Accepted = RunPreview.ConsentTo(preview);
        if (preview is { Losses.Count: > 0 })
            return new(preview.Losses);

        if (await IsRehearsalAsync(cancellationToken))
            return null;
        if (known is null)
            return new([$"Cluster '{Cluster}' is new. Its machines are ordered on Exoscale and cost money."]);
        return preview is { Warnings.Count: > 0, Changes.Count: > 0 } ? new([]) : null;
    }

    private async Task AdviseOfDefaultsAsync(CancellationToken cancellationToken)
    {
        if (await IsRehearsalAsync(cancellationToken))
            LaterAdvice = FirstSpec.AboutDefaults(Cluster);
        else
            await Console.Error.WriteLineAsync(FirstSpec.AboutDefaults(Cluster), CancellationToken.None);
    }

    private async Task<bool> IsRehearsalAsync(CancellationToken cancellationToken) =>
        (await host.GetAsync<HostView>("api/host", cancellationToken)).IsRehearsal == true;

    /// <summary>Asks again if more would be lost by the time of the answer. A newer backup may have been taken, for example.</summary>
    private async Task<bool> AcceptsLossesAsync(CancellationToken cancellationToken)
    {
        var shown = new List<RunPreview>();
        while (true)
        {
            var plan = await DryRunAsync(cancellationToken) ?? await LossesOfOldServerAsync(cancellationToken);
            var isShown = !plan.Losses.Except(shown.SelectMany(earlier => earlier.Losses)).Any();
            if (isShown)
                break;

            var question = new Question(plan.Losses) { Name = operation.Consent == Consent.LossesByName ? Cluster : null };
            if (!await question.AskAsync(cancellationToken))
                return false;

            shown.Add(plan);
            Accepted = RunPreview.ConsentTo(shown);
        }

        return true;
    }

    /// <summary>The command rejoins that run, or is refused.</summary>
    private bool IsUnderWay(ClusterLine? cluster) =>
        cluster is not null && cluster.Runs.Append(cluster.Run).Any(run => run?.Definition == operation.Id);

    private async Task<ClusterLine?> FindClusterAsync(CancellationToken cancellationToken) =>
        (await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", cancellationToken)).FirstOrDefault(known => known.Name == Cluster);

    private async Task<RunPreview> LossesOfOldServerAsync(CancellationToken cancellationToken)
    {
        var given = operation.Inputs.Where(one => input.Values.ContainsKey(one.Name));
        var fields = given.Select(one => KeyValuePair.Create(one.Path, (string?)input.Text(one)));
        var query = QueryString.Create(fields).Add("workflow", operation.Id);
        try
        {
            return new(Cluster) { Losses = await host.GetAsync<string[]>(parsed.ClusterPath($"/losses{query}"), cancellationToken) };
        }
        catch (CommandException exception) when (exception.IsUnknownRoute)
        {
            return new(Cluster) { Losses = [$"'{operation.Id}' deletes data of cluster '{Cluster}'. The server is too old to list them."] };
        }
    }

    private async Task<BootstrapPreview?> PreviewAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        try
        {
            // A stored spec can have losses too: those that a cancelled run has left.
            var path = parsed.ClusterPath(MayAsk ? "/plan" : "/plan?onlyChanged=true");
            return await host.PostAsync<BootstrapPreview>(path, request, cancellationToken);
        }
        catch (CommandException exception) when (exception.ExitCode == ExitCodes.BadInput)
        {
            // A new run is refused for the same reason. A run under way can still be rejoined.
            return null;
        }
    }
}

/// <summary>Shows its lines, and takes "yes" for an answer, or only the name if it has one.</summary>
internal sealed record Question(IReadOnlyList<string> Lines)
{
    public static bool HasTerminal => !Console.IsInputRedirected && !(Console.IsErrorRedirected && Console.IsOutputRedirected);

    public string? Name { get; init; }

    private static TextWriter Terminal => Console.IsErrorRedirected ? Console.Out : Console.Error;

    public static bool MayAsk(ParseResult parsed) =>
        !parsed.GetValue(CommonOptions.Yes) && !parsed.GetValue(CommonOptions.Json) && HasTerminal;

    /// <summary>Null at the end of the input.</summary>
    public static async Task<string?> ReadAsync(string prompt, CancellationToken cancellationToken)
    {
        await Terminal.WriteAsync(prompt, CancellationToken.None);
        await Terminal.FlushAsync(cancellationToken);

        // Reading the console cannot be cancelled.
        return (await Task.Run(Console.ReadLine, CancellationToken.None).WaitAsync(cancellationToken))?.Trim();
    }

    public async Task<bool> AskAsync(CancellationToken cancellationToken)
    {
        foreach (var line in Lines)
            await Terminal.WriteLineAsync(Printable.Line(line), CancellationToken.None);
        var answer = await ReadAsync(Name is null ? "Continue? [y/N] " : $"Type '{Name}' to continue: ", cancellationToken) ?? "";
        var isAccepted = Name is null ? answer.ToLowerInvariant() is "y" or "yes" : answer == Name;
        if (!isAccepted)
            await Terminal.WriteLineAsync("Nothing was started.", CancellationToken.None);
        return isAccepted;
    }
}
