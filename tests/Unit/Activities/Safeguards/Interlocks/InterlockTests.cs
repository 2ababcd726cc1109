using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Tests.Safeguards.Interlocks;

public sealed class InterlockTests
{
    private const Stakes Deletion = Stakes.Machine | Stakes.Disk;

    private static readonly Member Spare = new(new(new(HasQuorum: true, AllHealthy: true, "2 of 3", 0, null)));
    private static readonly Member Needed = new(new(new(HasQuorum: false, AllHealthy: false, "1 of 3", 0, null)));

    private static readonly Facts Sound = new("master-1")
    {
        Infra = Spare,
        Kubernetes = Spare,
        ApiServers = ApiServers.AnotherIsReady,
        Drain = new(new(IsDrained: true)),
        Losses = new([]),
    };

    private static readonly Stakes[] Changes =
        [Stakes.InfraEtcd, Stakes.KubernetesEtcd, Stakes.InfraEtcd | Stakes.Membership, Stakes.ApiServer, Stakes.Machine, Deletion];

    private static readonly Dictionary<string, Facts> Worlds = new()
    {
        ["sound"] = Sound,
        ["infra needs it"] = Sound with { Infra = Needed },
        ["kubernetes needs it"] = Sound with { Kubernetes = Needed },
        ["its member is stopped"] = Sound with { Infra = Needed with { IsStopped = true } },
        ["last API server"] = Sound with { ApiServers = ApiServers.OnlyOwnIsReady },
        ["no API server"] = Sound with { ApiServers = ApiServers.NoneIsReady },
        ["API unread"] = Sound with { ApiServers = ApiServers.Unknown },
        ["another stop"] = Sound with { StoppingMaster = "master-2" },
        ["not drained"] = Sound with { Drain = new(new(IsDrained: false)) },
        ["drain unread"] = Sound with { Drain = default },
        ["a volume"] = Sound with { Losses = new([Volume("a")]) },
        ["volumes unread"] = Sound with { Losses = default },
        ["nothing read"] = new("master-1"),
        ["worker"] = new("worker-1") { Has = Stakes.Disk },
        ["only master"] = new("master-1") { Exemptions = [Exemption.OnlyMaster] },
        ["restore"] = new("master-1") { Exemptions = [Exemption.Restore] },
        ["recovery"] = new("master-1") { Exemptions = [Exemption.Recovery] },
        ["teardown"] = new("master-1") { Exemptions = [Exemption.Teardown] },
    };

    /// <summary>The columns: stop infra-etcd, stop kubernetes-etcd, remove a member, stop the API server, reboot, delete.</summary>
    [Theory]
    [InlineData("sound", "go go go go go go")]
    [InlineData("infra needs it", "wait go wait go wait wait")]
    [InlineData("kubernetes needs it", "go wait go go wait wait")]
    [InlineData("its member is stopped", "go go wait go go wait")]
    [InlineData("last API server", "go go go wait wait wait")]
    [InlineData("no API server", "go go go go go go")]
    [InlineData("API unread", "go go go wait wait wait")]
    [InlineData("another stop", "wait wait wait wait wait wait")]
    [InlineData("not drained", "go go go go wait wait")]
    [InlineData("drain unread", "go go go go wait wait")]
    [InlineData("a volume", "go go go go go ask")]
    [InlineData("volumes unread", "go go go go go wait")]
    [InlineData("nothing read", "wait wait wait wait wait wait")]
    [InlineData("worker", "go go go go go wait")]
    [InlineData("only master", "go go go go wait wait")]
    [InlineData("restore", "go go go go wait wait")]
    [InlineData("recovery", "go go go go go go")]
    [InlineData("teardown", "go go go go go go")]
    public void Each_change_gets_its_ruling(string world, string expected)
    {
        var rulings = Changes.Select(change => Interlock.Decide(change, Worlds[world], LossConsent.None) switch
        {
            Ruling.Wait => "wait",
            Ruling.Ask => "ask",
            _ => "go",
        });

        string.Join(' ', rulings).ShouldBe(expected);
    }

    [Fact]
    public void Consent_covers_what_was_listed()
    {
        var facts = Sound with { Losses = new([Volume("a"), Volume("b")]) };

        Interlock.Decide(Deletion, facts, ConsentTo("a")).ShouldBeOfType<Ruling.Ask>().Losses.ShouldBe([Volume("b")]);
        Interlock.Decide(Deletion, facts, ConsentTo("c", "b", "a")).ShouldBeOfType<Ruling.Proceed>();
        Interlock.Decide(Deletion, facts, LossConsent.All).ShouldBeOfType<Ruling.Proceed>();
    }

    [Fact]
    public void Consent_survives_its_request_and_no_text_accepts_more()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var losses = Enumerable.Range(0, 6).Select(number => Volume($"{number}{random.GetString("-a0 &é", random.Next(20))}")).ToList();
            var listed = random.Next(6);

            LossConsent.Parse($"{LossConsent.Of(losses[..listed].Select(loss => loss.Id))}").Uncovered(losses).ShouldBe(losses[listed..]);
            LossConsent.Parse(losses[0].Key[1..]).Uncovered(losses).ShouldBe(losses);
        }
    }

    [Fact]
    public void A_drained_worker_is_kept_while_its_pods_do_not_run_elsewhere()
    {
        var facts = Sound with { Stranded = [new(new("Deployment", "default", "web"), "It has no pod", IsOverdue: false)] };

        Interlock.Decide(Deletion, facts, LossConsent.All).ShouldBeOfType<Ruling.Keep>().Workloads.ShouldBe(facts.Stranded);
    }

    private static Loss Volume(string name) => new(LossKind.LocalData, name, $"Volume {name} loses its data.");

    private static LossConsent ConsentTo(params string[] volumes) => LossConsent.Of(volumes.Select(name => Volume(name).Id));
}
