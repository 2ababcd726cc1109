using System.Net.ServerSentEvents;
using System.Threading.Channels;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal sealed class RunSession(HostClient host, ParseResult parsed)
{
    private readonly long _started = Surroundings.Current.Clock.GetTimestamp();

    /// <summary>The command starts another run if this one succeeds.</summary>
    public bool HasSuccessor { get; init; }

    /// <summary>The run had ended before this command.</summary>
    public bool WasOver { get; init; }

    /// <summary>For people, this replaces the progress and the summary of a success.</summary>
    public string? OnlyLine { get; init; }

    private bool IsJson => parsed.GetValue(CommonOptions.Json);

    public static async Task<int> RunAsync(ParseResult parsed, Operation operation, RunInput input, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Works, CloudNeed.Always, cancellationToken);
        host.Patience = operation.LongestCheck ?? host.Patience + RunPreviews.Patience;
        var session = new RunSession(host, parsed);
        var confirmation = new Confirmation(host, parsed, operation, input, cancellationToken);
        await confirmation.AnnounceAsync();
        if (parsed.GetValue(CommonOptions.Yes))
            input.Values[Answer.AcceptLosses.Name] = true;

        var start = new ConfirmedStart(parsed, cancellationToken) { ReadQuestion = confirmation.QuestionAsync };
        var answer = await start.SendAsync(query =>
            host.PostAsync<JsonObject>($"workflows/{operation.Id}{query.Add("rejoin", "true")}", input.ToRequest(), cancellationToken));
        if (answer is null)
            return ExitCodes.Cancelled;

        var (run, isRejoined) = (answer["run"]!.ToString(), answer["rejoined"]!.GetValue<bool>());
        if (isRejoined && input.Webhook.Length > 0)
            await Console.Error.WriteLineAsync(
                $"masterplan: run {run} was under way already. It notifies the webhook that it was started with, if any.",
                CancellationToken.None);
        return await session.FollowAsync(run, isRejoined, cancellationToken);
    }

    /// <summary>The duration of the last successful run of the same workflow.</summary>
    private async Task<TimeSpan?> ExpectedAsync(string run, CancellationToken cancellationToken)
    {
        if (IsJson || (await host.GetAsync<RunList>($"api/runs?pageSize=1&search={run}", cancellationToken)).Runs is not [var line])
            return null;
        var last = (await host.GetAsync<RunList>($"api/runs?pageSize=1&status=succeeded&definition={line.Definition}",
            cancellationToken)).Runs is [var one] ? one : null;
        return last?.FinishedAt - last?.StartedAt;
    }

    public async Task<int> FollowAsync(string run, bool resumed, CancellationToken cancellationToken)
    {
        host.Begin();
        var reader = new RunEventReader(host, run, fromNow: resumed, Surroundings.Current.Clock);
        var events = reader.Start(cancellationToken);
        var about = await host.GetAsync<HostView>("api/host", cancellationToken);
        var steps = new StepTracker(reader.NodeOf, run, Surroundings.Current.Clock, about.Now);
        var view = OnlyLine is null || IsJson
            ? ProgressView.Create(steps, IsJson, await ExpectedAsync(run, cancellationToken), parsed.GetValue(CommonOptions.Verbose))
            : new QuietView(steps, OnlyLine);
        var cloud = CloudName.Of(about.IsRehearsal);
        if (IsJson || !WasOver)
            view.Begin(resumed, cloud);
        await view.ShowAsync(events);
        cancellationToken.ThrowIfCancellationRequested();
        var summary = await host.GetAsync<RunSummary>($"api/runs/{run}/summary", cancellationToken);

        // The events have ended because the run had stopped: a child is paused, or a retry has just come.
        if (summary.Status == RunLine.UnderWay)
            summary = summary with { Status = RunLine.Suspended };

        var took = Surroundings.Current.Clock.GetElapsedTime(_started);
        summary = summary with { Server = host.Server, Seconds = Math.Round(took.TotalSeconds, 3) };
        view.End(summary with { Cloud = summary.Cloud ?? cloud });
        if (!HasSuccessor || !summary.IsSuccess)
            await host.FinishAsync(cancellationToken);
        return summary.ExitCode;
    }
}

/// <summary>After a lost connection, it continues with the next event.</summary>
internal sealed class RunEventReader(HostClient host, string run, bool fromNow, TimeProvider clock)
{
    /// <summary>A host that restarts is back by then.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly Channel<RunEvent> _read = Channel.CreateUnbounded<RunEvent>();
    private readonly ConcurrentDictionary<string, string> _nodes = new(StringComparer.Ordinal);
    private string? _last;

    public string NodeOf(string instance) => _nodes.GetValueOrDefault(instance, "");

    public IAsyncEnumerable<RunEvent> Start(CancellationToken cancellationToken)
    {
        _ = PumpAsync(cancellationToken);
        return _read.Reader.ReadAllAsync(CancellationToken.None);
    }

    private async Task PumpAsync(CancellationToken cancellationToken)
    {
        try
        {
            var seen = clock.GetTimestamp();
            while (!await TryReadAsync(() => seen = clock.GetTimestamp(), () => clock.GetElapsedTime(seen) > Patience, cancellationToken))
                await Task.Delay(TimeSpan.FromMilliseconds(host.Server is null ? 20 : 1000), clock, cancellationToken);
            _read.Writer.Complete();
        }
        catch (Exception exception)
        {
            // For an interrupted command, the events just end.
            _read.Writer.Complete(cancellationToken.IsCancellationRequested ? null : exception);
        }
    }

    private async Task<bool> TryReadAsync(Action alive, Func<bool> isLate, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadStreamAsync(alive, cancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or CommandException { IsTransient: true })
        {
            return isLate() ? throw host.Away(exception.Message, exception) : false;
        }
    }

    /// <summary>True if no more events follow.</summary>
    private async Task<bool> ReadStreamAsync(Action alive, CancellationToken cancellationToken)
    {
        using var response = await host.StreamAsync($"api/runs/{run}/events{(fromNow ? "?since=now" : "")}", _last, cancellationToken);
        if (response.StatusCode == HttpStatusCode.NoContent)
            return true;
        await foreach (var item in SseParser.Create(await response.Content.ReadAsStreamAsync(cancellationToken))
            .EnumerateAsync(cancellationToken))
        {
            alive();
            if (item.EventId is { Length: > 0 } id)
                _last = id;
            if (item.EventType is "stopped" or "end")
                return true;
            if (item.EventType == "failure" && JsonSerializer.Deserialize<Refusal>(item.Data, JsonSerializerOptions.Web) is { } failure)
                throw new CommandException(failure.Message, failure.ExitCode);
            if (item.EventType == "step" && JsonSerializer.Deserialize<RunEventLine>(item.Data, JsonSerializerOptions.Web) is { } line)
            {
                _nodes[line.InstanceId] = line.Node;
                _read.Writer.TryWrite(line.ToEvent(run));
            }
        }

        return false;
    }
}
