using Masterplan.Activities.Clusters.Records;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Simulator.Events;

/// <summary>Masterplan's own database is lost, rewound or doubled.</summary>
internal static class HostEvents
{
    /// <summary>A step that has begun may end before its host finds out about the other one.</summary>
    private static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    /// <summary>People try these before they read the status.</summary>
    private static readonly string[] Careless =
        ["bootstrap NAME", "backup NAME", "certificates NAME --rotate-encryption-key"];

    public static EventKind OlderCopy { get; } = Kind("older-copy", RestoreOlderCopyAsync);

    public static IReadOnlyList<EventKind> All { get; } =
        [Kind("host-lost", LoseAsync), OlderCopy, Kind("second-copy", StartSecondCopyAsync)];

    private static EventKind Kind(string name, Func<Scene, Random, Task<string?>> happen) =>
        new EventKind(name, happen) { NeedsHost = true }.OnlyIf(scene =>
            scene.Internet is { HasCurrentBucket: true, IsCloudAway: false }
            && scene.World.Nodes().Count > 0);

    private static async Task<string?> LoseAsync(Scene scene, Random random)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(random.Next(1000)), scene.Clock);
        await scene.Host.MoveAsync();
        var tried = await TryAsync(scene, scene.Terminal, random);
        if (tried.Run is not null)
            scene.Break(Promise.Records, $"A host without state has accepted {tried}.");

        return $"The host is lost. On a new one, a person runs {tried}. {await CatchUpAsync(scene)}";
    }

    private static async Task<string?> RestoreOlderCopyAsync(Scene scene, Random random)
    {
        if (scene.DatabaseCopies.Choose(random) is not { } copy)
            return null;

        var lost = await ChangesAsync(scene.Host, copy.At);
        await scene.Host.MoveAsync(copy.File);
        var began = scene.Now;
        var tried = await TryAsync(scene, scene.Terminal, random);
        var isBehind = lost.Exists(change => change.At > copy.At + Overlap);
        if (isBehind && await ChangesAsync(scene.Host, began) is [var first, ..])
            scene.Break(Promise.Records, $"A host with a stale state has changed the cluster: {first.What}.");

        var text =
            $"The database is restored from a copy of {copy.At:MM-dd HH:mm}, and a person runs {tried}.";
        return $"{text} {await CatchUpAsync(scene)}";
    }

    private static async Task<string?> StartSecondCopyAsync(Scene scene, Random random)
    {
        var copy = scene.DatabaseCopies.Take();
        var second = new SimulatedHost(scene, $"second-{scene.Story.Lines.Count}");
        await second.MoveAsync(copy.File);
        var terminal = new Terminal(scene, second);
        terminal.Accepted += scene.Terminal.Announce;
        var tried = await TryAsync(scene, terminal, random);
        var changes = await Task.WhenAll(ChangesAsync(scene.Host, copy.At), ChangesAsync(second, copy.At));
        await second.KillAsync();
        if (changes.All(own => own.Count > 0) && changes.Min(own => own[^1].At) > copy.At + Overlap)
            scene.Break(Promise.Records, "Two copies of one database have both changed the cluster.");

        var text = $"A second host works for a while on a copy of the database, where a person runs {tried}.";
        return $"{text} {await CatchUpAsync(scene)}";
    }

    /// <summary>The host also gets time for its schedules, and for the runs that it has.</summary>
    private static async Task<TypedCommand> TryAsync(Scene scene, Terminal terminal, Random random)
    {
        var typed = await terminal.TypeAsync(random.OneOf(Careless).Replace("NAME", scene.Name));
        await Task.Delay(random.Minutes(2, 5), scene.Clock);
        return typed;
    }

    /// <summary>The person fetches only if the status says so. The operator sees to the rest.</summary>
    private static async Task<string> CatchUpAsync(Scene scene)
    {
        var status = await scene.Terminal.TypeAsync($"status {scene.Name}");
        (scene.IsTakingOver, scene.LastOutage) = (true, scene.Now);
        var fetch = $"backup {scene.Name} --fetch";
        if (!$"{status.Output} {status.Errors}".Contains(fetch, StringComparison.Ordinal))
            return "The status advises no fetch.";

        var needsUrl = status.Errors.Contains($"{fetch} URL", StringComparison.Ordinal);
        var typed = await scene.Terminal.TypeAsync(needsUrl ? $"{fetch} {scene.Internet.Bucket}" : fetch);
        if (typed.ExitCode != 0)
            scene.Break(Promise.Takeover, $"{typed.Shown} was refused: {typed.Refusal}.");

        return $"The status leads to {typed}.";
    }

    private static async Task<List<ChangeRow>> ChangesAsync(SimulatedHost host, DateTimeOffset since)
    {
        var databases = host.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>();
        await using var database = await databases.CreateDbContextAsync();
        return await database.Changes.AsNoTracking()
            .Where(row => row.IsMade && row.At > since)
            .OrderBy(row => row.Id)
            .ToListAsync();
    }
}
