using System.Text.Json.Nodes;
using Masterplan.Activities.Backups.Drills;

namespace Masterplan.Activities.Tests.Backups.Drills;

public sealed class ReadingPairTests
{
    private static readonly ApiResource Deployments = new("apps", "v1", "deployments", "Deployment", IsNamespaced: true);
    private static readonly Refusal Zeros = new("must not have leading 0s", ["spec.ip"]);
    private static readonly Refusal Policy = new("denied by a policy", []);
    private readonly ReadingPair _pair = new(new("v1.35.6"), new("v1.36.2"));

    [Fact]
    public void Only_new_refusals_are_differences()
    {
        Add("new", new(), new() { Refusal = Zeros });
        Add("old", new() { Refusal = Zeros }, new() { Refusal = Zeros with { Message = "in other words" } });
        Add("masked", new() { Refusal = Policy }, new() { Refusal = Zeros });
        Add("pods", new(), new() { PodRefusal = Policy });
        Add("repaired", new() { Refusal = Zeros }, new());

        _pair.Differences().ShouldBe([
            "Deployment 'shop/new' cannot be created in v1.36.2: must not have leading 0s",
            "Deployment 'shop/masked' cannot be created in v1.36.2: must not have leading 0s",
            "The pods of Deployment 'shop/pods' cannot be created in v1.36.2: denied by a policy"]);
        _pair.Unchecked().ShouldBe(["Deployment 'shop/old', because v1.35.6 refuses it too: must not have leading 0s"]);
    }

    [Fact]
    public void Objects_that_only_the_current_version_reads_are_differences()
    {
        Add("broken", new(), new() { Unreadable = "cannot decode" });
        Add("always", new() { Unreadable = "cannot decode" }, new() { Unreadable = "cannot decode" });
        _pair.Current.Objects["gone"] = new(Deployments, "shop/gone");
        _pair.Other.Unserved.Add("gone");

        _pair.Differences().ShouldBe([
            "Deployment 'shop/broken' cannot be read by v1.36.2: cannot decode",
            "Deployment 'shop/gone' cannot be read, because v1.36.2 does not serve apps/v1 Deployment."]);
        _pair.Unchecked().ShouldHaveSingleItem().ShouldStartWith("etcd has 3 deployments.apps, but the API server v1.35.6 reads only 2.");
    }

    [Fact]
    public void A_helm_release_differs_by_the_kinds_that_the_new_version_drops()
    {
        Add("web", new(), new());
        _pair.Current.Kinds.UnionWith(["v1 Service", "batch/v1beta1 CronJob"]);
        _pair.Other.Kinds.Add("v1 Service");
        _pair.Current.Releases["shop/web"] = ["v1 Service", "batch/v1beta1 CronJob", "extensions/v1beta1 Ingress"];

        _pair.Differences().ShouldHaveSingleItem().ShouldStartWith("Helm release 'shop/web' holds batch/v1beta1 CronJob, which v1.36.2");
        _pair.Unchecked().ShouldHaveSingleItem().ShouldContain("extensions/v1beta1 Ingress, which v1.35.6 does not serve either");
    }

    [Fact]
    public void A_lost_field_is_named_without_its_content_and_the_status_does_not_count()
    {
        var newer = Fields("""{"spec":{"list":[{"a":1,"new":{"b":2}}],"newer":true,"empty":{}},"status":{"new":1}}""");
        Add("web", new() { Fields = newer }, new() { Fields = Fields("""{"spec":{"list":[{"a":1}]}}""") });

        _pair.Differences().ShouldBe(["Deployment 'shop/web' loses spec.list[].new, spec.newer, which v1.36.2 does not know."]);
    }

    private static string Fields(string json) => string.Join('\n', ObjectFields.Of(JsonNode.Parse(json)!.AsObject()));

    private void Add(string name, Outcome current, Outcome other)
    {
        foreach (var (reading, outcome) in new[] { (_pair.Current, current), (_pair.Other, other) })
        {
            reading.Objects[name] = new(Deployments, $"shop/{name}")
            {
                Unreadable = outcome.Unreadable, Refusal = outcome.Refusal, PodRefusal = outcome.PodRefusal, Fields = outcome.Fields,
            };
        }
    }

    private sealed record Outcome(string? Unreadable = null, Refusal? Refusal = null, Refusal? PodRefusal = null, string? Fields = null);
}
