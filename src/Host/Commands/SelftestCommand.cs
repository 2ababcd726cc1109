using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Selftest;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class SelftestCommand
{
    public const string Name = WorkflowIds.Selftest;

    private const string Route = "api/selftest";

    private static readonly Option<FileInfo?> Spec = CommonOptions.Of<FileInfo?>("--spec", "FILE",
        "Take the zone, the operator's networks, the versions, images, mirrors and add-ons from this spec.");

    private static readonly Option<string?> Zone =
        CommonOptions.Of<string?>("--zone", "ZONE", "The Exoscale zone (default: ch-gva-2).");

    private static readonly Option<string[]> Networks = CommonOptions.Of<string[]>("--operator-cidr", "CIDR",
        "The public address or network of the machine that runs Masterplan, for SSH. May be repeated.");

    private static readonly Option<string?> Version = CommonOptions.Of<string?>("--to", "VERSION",
        "The Kubernetes version to upgrade to (default: the next patch).");

    private static readonly Option<string?> Bucket = CommonOptions.Of<string?>("--bucket", "NAME",
        "Also write, read and delete one object in this bucket: a name in the zone, or https://SERVER/BUCKET.");

    private static readonly Option<bool> Keep = CommonOptions.Of<bool>("--keep", null,
        "Keep the cluster, also after a failure. It costs money until you tear it down.");

    private static readonly Option<FileInfo?> Report = CommonOptions.Of<FileInfo?>("--report", "FILE",
        "Where to write the report (default: CLUSTER.json in this folder).");

    public static Command Create() => CommonOptions.Create(
            Name,
            "Find out whether Masterplan works on your account: build a small cluster, try its operations, "
            + "tear it down, and write a report. It shows the price and asks first.",
            Spec, Zone, Networks, Version, Bucket, Keep, Report, CommonOptions.Yes)
        .WithRehearsal().Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var file = new ReportFile(parsed.GetValue(Report));
        file.Check();
        var request = ReadRequest(parsed);

        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, cancellationToken);
        var view = new SelftestView(parsed.GetValue(CommonOptions.Json), host.Server);
        var offer = await host.PostAsync<SelftestOffer>($"{Route}/plan", request, cancellationToken);
        if (offer.Unfinished is null && !await IsAcceptedAsync(parsed, offer, cancellationToken))
            return ExitCodes.Cancelled;

        // From here on, Ctrl-C cancels the tests, and the command stays for the teardown.
        var report = await host.PostAsync<SelftestReport>(Route, request, CancellationToken.None);
        view.Begin(report, isResumed: offer.Unfinished is not null);
        host.Begin();
        report = await FollowAsync(host, view, report, cancellationToken);
        if (report.Status == StageResult.Running)
        {
            var run = report.TeardownRun ?? report.Run;
            view.Halt(report, await host.GetAsync<RunSummary>($"api/runs/{run}/summary", CancellationToken.None));
            return ExitCodes.Suspended;
        }

        var path = await file.WriteAsync(report);
        await host.PostAsync($"{Route}/close", new { }, CancellationToken.None);
        view.End(report, path);
        return report.ExitCode;
    }

    private static SelftestRequest ReadRequest(ParseResult parsed) => new(
        parsed.GetValue(Spec) is { } spec ? SpecCommand.ReadText(spec) : null,
        parsed.GetValue(Zone),
        new FirstSpec(Name).WithNetworks(parsed.GetValue(Networks) ?? []).OperatorCidrs,
        parsed.GetValue(Version),
        parsed.GetValue(Bucket),
        parsed.GetValue(Keep));

    private static async Task<bool> IsAcceptedAsync(ParseResult parsed, SelftestOffer offer, CancellationToken token)
    {
        var (lines, isAccepted) = (SelftestView.Describe(offer), parsed.GetValue(CommonOptions.Yes));
        if (!isAccepted && !parsed.GetValue(CommonOptions.Json) && Question.HasTerminal)
            return await new Question(lines).AskAsync(token);

        foreach (var line in lines)
            await Console.Error.WriteLineAsync(line, CancellationToken.None);
        if (!isAccepted && offer.Cloud == CloudName.Exoscale)
            throw new ConfigurationException("The self-test", "--yes", "Without a terminal, it must accept the price.");

        return true;
    }

    /// <summary>The status of the result is still <c>running</c> if a run is paused or suspended.</summary>
    private static async Task<SelftestReport> FollowAsync(
        HostClient host, SelftestView view, SelftestReport report, CancellationToken interrupted)
    {
        await using var notice = interrupted.Register(view.Interrupt);
        try
        {
            await ShowAsync(host, view, report.Run!, interrupted);
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            await CancelAsync(host, report.Run!);
            await ShowAsync(host, view, report.Run!, CancellationToken.None);
        }

        if (await ReadAsync(host, view) is { TeardownRun: { } teardown })
            await ShowAsync(host, view, teardown, CancellationToken.None);

        return await ReadAsync(host, view);
    }

    private static async Task CancelAsync(HostClient host, string run)
    {
        try
        {
            await host.PostAsync($"api/runs/{run}/cancel", new { }, CancellationToken.None);
        }
        catch (CommandException refusal) when (!refusal.IsTransient)
        {
            // The tests may have ended in the same moment.
            var report = await host.GetAsync<SelftestReport>(Route, CancellationToken.None);
            if (report.TeardownRun is null)
                throw;
        }
    }

    /// <summary>Returns when the run has ended or stopped.</summary>
    private static async Task ShowAsync(HostClient host, SelftestView view, string run, CancellationToken token)
    {
        var events = new RunEventReader(host, run, fromNow: true, Surroundings.Current.Clock).Start(token);
        await foreach (var happened in events)
        {
            if (happened.EventName is "Waiting" or "Completed" && RunStep.IsStep(happened.ActivityType ?? ""))
                await ReadAsync(host, view);
        }

        token.ThrowIfCancellationRequested();
    }

    private static async Task<SelftestReport> ReadAsync(HostClient host, SelftestView view)
    {
        var report = await host.GetAsync<SelftestReport>(Route, CancellationToken.None);
        view.Show(report);
        return report;
    }
}
