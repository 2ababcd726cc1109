using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class FingerprintTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task A_key_with_an_unknown_kind_of_fingerprint_is_registered_rotated_and_deleted()
    {
        await using var stage = new Stage();
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec()} --faults other-fingerprint");

        await stage.SucceedAsync("rotate demo");
        await stage.SucceedAsync("rotate demo --complete");

        await stage.ShouldHaveNothingToDoAsync();
        await stage.SucceedAsync("teardown demo");
        await stage.ShouldBeEmptyAsync();
    }
}
