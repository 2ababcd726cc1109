using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>When a status first showed a finding, and the last command of each remedy that it advised then.</summary>
internal sealed record Sighting(DateTimeOffset Since, List<string> Commands);

/// <summary>A command that somebody has run, as the arguments of masterplan.</summary>
internal sealed record Attempt(string Command, DateTimeOffset Began, DateTimeOffset Ended);

/// <summary>Withdraws a remedy that was tried for a finding, and has not ended it.</summary>
internal sealed class TriedRemedies(ReservationBook reservations, AuditLog audit, IWorkflowInstances instances)
{
    private const string Kind = "findings";
    private const int MostEntries = 50;

    /// <summary>After this time, the fault may be a new one, or somebody may have removed its cause.</summary>
    private static readonly TimeSpan Recently = TimeSpan.FromMinutes(30);

    /// <summary>The time is the beginning of the look that has found the conditions.</summary>
    public async Task<List<Condition>> WithdrawAsync(
        string cluster, List<Condition> conditions, DateTimeOffset seen, bool isBesideRun, CancellationToken cancellationToken)
    {
        var sightings = Remember(cluster, conditions, seen, isBesideRun);
        if (sightings.Values.All(sighting => sighting.Since >= seen))
            return conditions;

        var attempts = await AttemptsAsync(cluster, cancellationToken);
        return conditions.ConvertAll(condition =>
            sightings.TryGetValue(condition.Key, out var sighting) ? Withdraw(condition, sighting, attempts, seen) : condition);
    }

    public static Condition Withdraw(Condition finding, Sighting sighting, IEnumerable<Attempt> attempts, DateTimeOffset seen)
    {
        var relevant = attempts.Where(one => one.Began >= sighting.Since && one.Ended <= seen && seen - one.Ended < Recently);
        var tried = (
            from remedy in finding.Remedies.Index()
            from attempt in relevant
            where IsSame(attempt.Command, CommandOf(remedy.Item), sighting.Commands.ElementAtOrDefault(remedy.Index))
            orderby attempt.Ended
            select (Remedy: remedy.Item, Attempt: attempt)).ToList();
        if (tried.Count == 0 || !finding.IsFalse)
            return finding;

        var (last, left) = (tried[^1].Attempt, finding.Remedies.Except(tried.Select(one => one.Remedy)).ToList());
        var tries = $"ran at {last.Ended.UtcDateTime:HH:mm} UTC, and has not helped so far.";
        return finding.Advise($"{Hint.Of(last.Command)} {tries} {WhatIsLeft(finding, left)}", left);
    }

    private static HintedText WhatIsLeft(Condition finding, List<Remedy> left)
    {
        var ofRemedies = finding.Remedies.SelectMany(HintsOf).Select(hint => hint.Line);
        var showing = finding.HintedAdvice.Hints.ExceptBy(ofRemedies, hint => hint.Line).ToList();
        var next = left.SelectMany(HintsOf).ToList();

        List<HintedText> sentences = [.. left.Select(remedy => remedy.ByHand).OfType<string>()];
        if (showing.Count > 0)
            sentences.Add($"{HintedText.Join(" or ", showing)} shows more.");
        if (next.Count > 0)
            sentences.Add($"If the fault stays, try {HintedText.Join(", then ", next)}.");
        if (sentences.Count == 0)
            return "The cause may be a recent change of a node or a workload that Masterplan does not manage.";

        return HintedText.Join(" ", sentences);
    }

    /// <summary>A command that restarts a pod ends with the pod's id, which the restart changes.</summary>
    private static bool IsSame(string attempt, string advised, string? advisedFirst) =>
        attempt == advised || (attempt == advisedFirst && attempt.Split(' ').SkipLast(1).SequenceEqual(advised.Split(' ').SkipLast(1)));

    private static string CommandOf(Remedy remedy) => remedy.Commands.Count == 0 ? "" : string.Join(' ', remedy.Commands[^1]);

    private static IEnumerable<Hint> HintsOf(Remedy remedy) => remedy.Commands.Select(command => new Hint(command));

    /// <summary>A run hides some findings while it works, so none is forgotten then.</summary>
    private Dictionary<string, Sighting> Remember(string cluster, List<Condition> conditions, DateTimeOffset seen, bool isBesideRun)
    {
        var key = new ReservationKey(cluster, Kind);
        var known = reservations.Find<Dictionary<string, Sighting>>(key) ?? [];
        var current = isBesideRun ? new Dictionary<string, Sighting>(known) : [];
        foreach (var fault in conditions.Where(one => one is { IsFalse: true, HarmsHealth: true }))
        {
            if (known.TryGetValue(fault.Key, out var earlier))
                current[fault.Key] = earlier;
            else if (fault.IsFinding && fault.Remedies.Any(remedy => remedy.Commands.Count > 0))
                current[fault.Key] = new(seen, [.. fault.Remedies.Select(CommandOf)]);
        }

        if (!current.Keys.ToHashSet().SetEquals(known.Keys))
            Store(key, current);

        return current;
    }

    private void Store(ReservationKey key, Dictionary<string, Sighting> sightings)
    {
        try
        {
            if (sightings.Count == 0)
                reservations.Delete(key);
            else
                reservations.Save(key, sightings);
        }
        catch (DbException)
        {
            // A status must also work while the database is full or read-only.
        }
    }

    /// <summary>A run that has failed or is suspended has advice of its own, so only one that has succeeded counts.</summary>
    private async Task<List<Attempt>> AttemptsAsync(string cluster, CancellationToken cancellationToken)
    {
        var attempts = new List<Attempt>();
        foreach (var entry in await audit.ReadAsync(cluster, skip: 0, MostEntries, cancellationToken))
        {
            if (SshAudit.FindCommand(entry) is var (node, command))
                attempts.Add(new($"ssh {cluster} {node} -- {command}", entry.At, entry.At));
        }

        var filter = new InstanceFilter
        {
            CorrelationId = cluster, RootsOnly = true, SubStatuses = [WorkflowSubStatus.Finished], Take = MostEntries,
        };
        foreach (var run in (await instances.ListAsync(filter, cancellationToken)).Items)
        {
            if (Operation.Find(run.DefinitionId)?.Command is { } command && run.FinishedAt is { } ended)
                attempts.Add(new($"{command} {cluster}", run.CreatedAt, ended));
        }

        return attempts;
    }
}
