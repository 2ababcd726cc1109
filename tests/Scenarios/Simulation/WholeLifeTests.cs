namespace Masterplan.Scenarios.Simulation;

/// <summary>Each takes about a minute, so `./test --all` gives them a process of their own.</summary>
[Trait("Length", "long")]
public sealed class WholeLifeTests
{
    public static TheoryData<int> Seeds => [9, 14, 16, 23, 33, 46, 52, 71, 82, 92, 98, 1002, 1009];

    [Theory]
    [MemberData(nameof(Seeds))]
    public Task History_of_400_days_that_once_broke_a_promise_keeps_it(int seed) => SeedTests.PlayAsync(seed, days: 400);
}
