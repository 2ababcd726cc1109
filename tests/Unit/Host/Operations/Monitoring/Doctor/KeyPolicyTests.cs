using System.Text.Json;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Iam;
using Masterplan.Operations.Monitoring.Doctor;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Operations.Monitoring.Doctor;

public sealed class KeyPolicyTests
{
    [Theory]
    [InlineData("allow operation in ['a', \"b\",]", true)]
    [InlineData("allow operation in ['a', 'bb']", false)]
    [InlineData("deny operation == 'b';allow true", false)]
    [InlineData("allow true;deny operation == 'b'", true)]
    [InlineData("allow operation == 'b' && zone == 'ch-dk-2'", null)]
    [InlineData("deny zone == 'ch-dk-2';allow true", null)]
    [InlineData("allow zone == 'ch-dk-2';allow true", true)]
    public void Only_plain_lists_are_judged(string rules, bool? allowed) => Judge(rules, "b").ShouldBe(allowed);

    [Fact]
    public void Any_list_allows_exactly_its_operations()
    {
        var random = new Random(47);
        for (var round = 0; round < 500; round++)
        {
            var names = random.GetItems(["a", "a-b", "b", "c"], random.Next(4));
            var gap = random.GetItems(["", " ", "\n\t"], 1)[0];
            var list = string.Join($"{gap},{gap}", names.Select(name => $"'{name}'"));

            Judge($"allow operation in{gap}[{gap}{list}{gap}]", "b").ShouldBe(names.Contains("b"));
        }
    }

    [Fact]
    public void The_documented_policy_has_the_needed_operations_and_a_few_optional_ones()
    {
        var text = File.ReadAllText(Repository.PathOf("docs/exoscale.md")).Split("```json")[1].Split("```")[0];
        var policy = JsonSerializer.Deserialize<IamPolicy>(text, ExoscaleJson.Options);
        const string Spec = "{protected: true, network: {private: backend}, backup: {volumes: [{namespace: shop}]}}";
        var needed = KeyPolicy.NeededBy(new(ClusterSpecReader.Read(Spec, "demo")));

        needed.ShouldAllBe(one => KeyPolicy.Allows(policy, one.Service, one.Operation) == true);
        text.Split('\'').Where((_, index) => index % 2 == 1).Except(needed.Select(one => one.Operation))
            .ShouldBe(
            [
                "list-zones", "get-operation", "get-console-proxy-url", "get-block-storage-volume", "get-block-storage-snapshot",
                "get-iam-organization-policy", "get-api-key",
            ]);
    }

    private static bool? Judge(string rules, string operation)
    {
        var service = new IamServicePolicy("rules", [.. rules.Split(';').Select(rule => rule.Split(' ', 2)).Select(rule => new IamRule(rule[0], rule[1]))]);
        return KeyPolicy.Allows(new("deny", new Dictionary<string, IamServicePolicy> { ["compute"] = service }), "compute", operation);
    }
}
