using System.Globalization;
using Masterplan.Simulator;
using Masterplan.Simulator.Events;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Histories whose events a test chooses.</summary>
internal static class Script
{
    private static readonly EventKind[] Ends = [OperationEvents.Bootstrap, OperationEvents.Teardown];

    /// <summary>
    /// Semicolons separate the episodes. In "upgrade#2 cancel@30", an upgrade with the seed 2 is cancelled
    /// after 30 steps. "@before" precedes the episode, and "@waiting" strikes when its runs wait.
    /// </summary>
    public static History Of(int masters, string episodes, string moreSpec = "backup: {bucket: backups}")
    {
        var spec = SimulatedSpecs.Read($$"""
            masters: {count: {{masters}} }
            workers: {count: 3}
            addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
            {{moreSpec}}
            """);
        var quiet = History.Of(seed: 1, days: 1, spec).Keeping(new HashSet<PlannedEvent>());
        quiet = quiet with { Start = SimulatedSpecs.StartOf(given: null) };
        var planned =
            from episode in episodes.Split("; ")
            let events = episode.Split(' ').Select(EventOf).ToList()
            select new Episode(quiet.Start, events[0], events[1..]);

        var all = planned.ToList();
        return quiet with
        {
            Days = 0,
            First = all.Find(one => one.Lead!.Kind == OperationEvents.Bootstrap) ?? quiet.First,
            Episodes = all.FindAll(one => !Ends.Contains(one.Lead!.Kind)),
            Teardown = all.Find(one => one.Lead!.Kind == OperationEvents.Teardown) ?? quiet.Teardown,
        };
    }

    /// <summary>With this seed, the first visit is more than four hours after the fault.</summary>
    public static History WithLateOperator(int masters, string episodes) => Of(masters, episodes, moreSpec: "") with { Seed = 2 };

    public static History WithTwoWorkers(string episodes)
    {
        var script = Of(masters: 1, episodes, moreSpec: "");
        return script with { Spec = script.Spec with { Workers = script.Spec.Workers with { Count = 2 } } };
    }

    /// <summary>
    /// Fails if a promise breaks, an event declines, or one with a step meets no run.
    /// The story must have the parts of the situation in their order. Bars separate them.
    /// </summary>
    public static async Task<Outcome> ShouldReachAsync(this History script, string situation)
    {
        var outcome = await Simulating.PlayScriptAsync(script);
        var story = outcome.Told();

        outcome.Violation.ShouldBeNull(story);
        var lines = outcome.Played.Zip(outcome.Story.Where(line => line.IsEvent)).ToList();
        foreach (var planned in script.Events)
        {
            var (_, line) = lines.Find(played => ReferenceEquals(played.First, planned));
            Assert.True(line is not null, $"'{planned.Kind.Name}' has declined.\n{story}");
            var hasMet = planned.Step <= 0 || line.During.Any(workflow => workflow != "etcd-backup");
            Assert.True(hasMet, $"'{planned.Kind.Name}' has met no run.\n{story}");
        }

        var position = 0;
        foreach (var part in situation.Split(" | ").Append("cluster-teardown has succeeded"))
        {
            position = story.IndexOf(part, position, StringComparison.Ordinal) + 1;
            Assert.True(position > 0, $"The story lacks '{part}'.\n{story}");
        }

        return outcome;
    }

    private static PlannedEvent EventOf(string text)
    {
        var name = text.Split('#', '@')[0];
        var kind = Array.Find(Ends, one => one.Name == name) ?? EventKind.Named(name);
        return new(kind, NumberAfter('#'), NumberAfter('@'));

        int NumberAfter(char mark) => text.Split(mark).ElementAtOrDefault(1)?.Split('@')[0] switch
        {
            null => 0,
            "before" => PlannedEvent.Before,
            "waiting" => PlannedEvent.WhenWaiting,
            var number => int.Parse(number, CultureInfo.InvariantCulture),
        };
    }
}
