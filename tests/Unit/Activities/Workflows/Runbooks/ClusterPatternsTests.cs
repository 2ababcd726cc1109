using Masterplan.Activities.Workflows.Runbooks;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class ClusterPatternsTests
{
    private static readonly string[] Clusters = ["staging", "prod-b", "prod-a", "prod"];

    [Theory]
    [InlineData("", "prod prod-a prod-b staging")]
    [InlineData("prod", "prod")]
    [InlineData("staging, prod-*", "staging prod-a prod-b")]
    [InlineData("prod-b *", "prod-b prod prod-a staging")]
    [InlineData("[\"staging\",\"prod\"]", "staging prod")]
    [InlineData("[]", "")]
    [InlineData("test-*", "")]
    public void Patterns_select_each_cluster_once_in_their_order(string text, string expected)
    {
        var patterns = new ClusterPatterns(text);

        string.Join(' ', patterns.Select(Clusters)).ShouldBe(expected);
        patterns.FaultsAmong(Clusters).ShouldBeEmpty();
    }

    [Fact]
    public void Each_unknown_name_is_a_fault() =>
        new ClusterPatterns("stagin, prod, Prod").FaultsAmong(Clusters)
            .ShouldBe(["There is no cluster 'stagin'.", "There is no cluster 'Prod'."]);
}
