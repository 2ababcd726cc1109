using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class SpecWarningsTests
{
    [Theory]
    [InlineData("workers: {files: [{path: /etc/run.sh, mode: '0750'}]}", 1)]
    [InlineData("kubernetes: {apiServer: {files: [{path: /etc/run.sh, mode: '0700'}]}}", 1)]
    [InlineData("workers: {files: [{path: /opt/run.sh, mode: '0755'}, {path: /etc/a.conf}]}", 0)]
    public void A_program_below_etc_gets_a_warning(string spec, int count) =>
        SpecWarnings.Of(ClusterSpecReader.Read(spec, "demo")).Count().ShouldBe(count);
}
