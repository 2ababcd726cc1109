using Masterplan.Activities.Clusters.Specs;
using Masterplan.Simulator;
using Masterplan.Simulator.Events;

namespace Masterplan.Scenarios.Simulation;

public sealed class HistoryTests
{
    private static readonly List<History> Histories = [.. Enumerable.Range(1, 100).Select(seed => History.Of(seed, 400, null))];

    [Fact]
    public void Any_thirty_consecutive_seeds_aim_every_kind_at_every_operation()
    {
        foreach (var first in (int[])[0, 7, 44])
        {
            var histories = Histories.GetRange(first, Pairing.Seeds);
            var aimed =
                from strike in histories.SelectMany(history => history.Events)
                from run in strike.Beside
                select (run.Key, strike.Kind.Name);
            var atTeardown =
                from strike in histories.SelectMany(history => history.Teardown.Strikes)
                select ("cluster-teardown", strike.Kind.Name);

            var all = RunWatch.Watched.SelectMany(_ => EventKind.All, (run, kind) => (run, kind.Name));
            all.Except(aimed).Except(atTeardown).ShouldBeEmpty();
        }
    }

    [Fact]
    public void Every_kind_that_can_lead_an_episode_does()
    {
        var leads = Histories.SelectMany(history => history.Episodes).Select(episode => episode.Lead!.Kind);

        EventKind.All.Where(kind => kind.Steps > 0).Except(leads).ShouldBeEmpty();
    }

    [Fact]
    public void A_pair_that_was_ruled_out_counts_once_it_has_met()
    {
        var meetings = new Simulator.Meetings();
        var possible = meetings.Possible;

        meetings.Add([new(1, 0, default, "approve", "", ["cluster-teardown"], IsEvent: true)]);

        (meetings.Met, meetings.Possible).ShouldBe((1, possible + 1));
    }

    [Fact]
    public void Related_kinds_exist() =>
        EventKind.All.SelectMany(kind => kind.Related).Except(EventKind.All.Select(kind => kind.Name)).ShouldBeEmpty();

    [Fact]
    public void Default_history_plans_at_least_forty_events_within_its_days()
    {
        Histories.ShouldAllBe(history => history.Events.Count() >= 40);
        Histories.ShouldAllBe(history => history.Episodes.All(episode => episode.At > history.Start && episode.At < history.End));
    }

    [Fact]
    [Trait("Needs", "system")]
    public void Every_chosen_spec_is_accepted_as_it_is_written()
    {
        foreach (var text in Histories.Select(history => SpecWriter.Write(history.Spec)))
            SpecWriter.Write(SimulatedSpecs.Read(text)).ShouldBe(text);
    }

    [Fact]
    public void History_with_a_given_spec_begins_a_month_before_its_first_freeze()
    {
        var spec = SimulatedSpecs.Read("maintenance: {freezes: [2031-12-20..2032-01-05, 2031-7-4]}");

        History.Of(1, 400, spec).Start.ShouldBe(new(2031, 6, 4, 9, 0, 0, TimeSpan.Zero));
    }

    [Fact]
    public void Downloads_are_left_out_and_private_networks_become_the_rehearsals()
    {
        var notes = new List<string>();
        var spec = SimulatedSpecs.Adapt(SimulatedSpecs.Read($$"""
            name: prod
            network: {private: office}
            manifests:
            - {name: crds, url: 'https://example.org/crds.yaml', sha256: '{{new string('a', 64)}}'}
            - {name: app, after: [crds], content: '{apiVersion: v1, kind: ConfigMap, metadata: {name: app} }'}
            """), notes);

        (spec.Name, spec.Network.Private).ShouldBe(("prod", "backend"));
        spec.Manifests.ShouldHaveSingleItem().After.ShouldBeEmpty();
        notes.ShouldBe(
        [
            "'crds' is left out, because a simulation downloads nothing.",
            "The private network 'office' is simulated as 'backend'.",
        ]);
    }

    [Fact]
    public void Third_private_network_is_left_out_with_a_note()
    {
        var notes = new List<string>();
        var written = SimulatedSpecs.Read("workers: {privateNetworks: [one, two, three]}");

        SimulatedSpecs.Adapt(written, notes).Workers.PrivateNetworks.ShouldBe(["backend", "storage"]);
        notes[^1].ShouldBe("The private network 'three' is left out, because a simulation has only two.");
    }
}
