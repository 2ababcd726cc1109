using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Tests.Clusters.Records;

public sealed class GenerationTests
{
    private const string Built = "20270102090000";

    private static readonly OwnGeneration Own = new(new(Built, 7, "aaaaaaaa")) { Proposed = [new(Built, 8, "bbbbbbbb")] };

    [Theory]
    [InlineData(Built, 6, "cccccccc", false)]
    [InlineData(Built, 7, "aaaaaaaa", false)]
    [InlineData(Built, 7, "cccccccc", true)]
    [InlineData(Built, 8, "bbbbbbbb", false)]
    [InlineData(Built, 8, "cccccccc", true)]
    [InlineData(Built, 9, "bbbbbbbb", true)]
    [InlineData("20260102090000", 9, "cccccccc", false)]
    public void Records_are_behind_a_generation_of_their_cluster_that_they_did_not_make(
        string built, long number, string token, bool isBehind) =>
        Own.IsBehind(new(built, number, token)).ShouldBe(isBehind);

    [Fact]
    public void A_late_confirmation_does_not_lower_the_generation() =>
        Own.Confirm(new(Built, 6, "cccccccc"), "digest").ShouldBe(Own);

    [Fact]
    public void Texts_sort_by_number_and_only_whole_ones_are_read()
    {
        var random = new Random(89);
        for (var round = 0; round < 500; round++)
        {
            var generation = Own.Current.After(random.Next(1 << random.Next(29)));
            var text = $"{generation}";

            Generation.Parse(text).ShouldBe(generation);
            string.CompareOrdinal(text, $"{generation.After(0)}").ShouldBeNegative();
            Generation.Parse(text.Remove(random.Next(text.Length), 1)).ShouldBeNull();
            Generation.Parse(text.Insert(random.Next(text.Length + 1), $"{(char)random.Next(2000)}")).ShouldBeNull();
        }
    }
}
