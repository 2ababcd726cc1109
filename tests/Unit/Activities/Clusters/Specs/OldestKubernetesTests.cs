using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class OldestKubernetesTests
{
    [Theory]
    [InlineData(null, 36)]
    [InlineData("", 36)]
    [InlineData("1.34", 34)]
    [InlineData("1.36", 36)]
    [InlineData("1.38", 36)]
    public void The_setting_lowers_the_oldest_version_and_never_raises_it(string? setting, int oldest) =>
        OldestKubernetes.Lower(36, setting).ShouldBe(oldest);

    [Theory]
    [InlineData("34")]
    [InlineData("1.34.3")]
    [InlineData("2.34")]
    [InlineData("1.-1")]
    [InlineData("1.99999999999")]
    [InlineData("true")]
    public void Another_value_is_refused_with_an_example(string setting) =>
        Should.Throw<ConfigurationException>(() => OldestKubernetes.Lower(36, setting))
            .Message.ShouldMatch("(?s)MASTERPLAN_OLDEST_KUBERNETES.*write it as 1.34");
}
