using System.Globalization;
using Masterplan.Host.Simulation;
using Masterplan.Host.Simulation.Events;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Histories whose events a test chooses.</summary>
internal static class Script
{
    /// <summary>
    /// Semicolons separate the episodes. In "upgrade#2 cancel@30", an upgrade with the seed 2 is cancelled after 30 steps.
    /// </summary>
    public static History Of(int masters, string episodes)
    {
        var spec = SimulatedSpecs.Read($$"""
            masters: {count: {{masters}} }
            workers: {count: 3}
            addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
            backup: {bucket: backups}
            """);
        var quiet = History.Of(seed: 1, days: 1, spec).Keeping(new HashSet<PlannedEvent>());
        var planned =
            from episode in episodes.Split("; ")
            let events = episode.Split(' ').Select(EventOf).ToList()
            select new Episode(quiet.Start, events[0], events[1..]);

        return quiet with { Days = 0, Episodes = [.. planned] };
    }

    private static PlannedEvent EventOf(string text)
    {
        var name = text.Split('#', '@')[0];
        return new(EventKind.All.Single(kind => kind.Name == name), NumberAfter('#'), NumberAfter('@'));

        int NumberAfter(char mark) =>
            text.Split(mark) is [_, var rest] ? int.Parse(rest.Split('@')[0], CultureInfo.InvariantCulture) : 0;
    }
}
