namespace Masterplan.Scenarios.Manual;

/// <summary>A bar separates lines.</summary>
public sealed class ShownOutputTests
{
    [Theory]
    [InlineData("run 5658925ccb6133c4 took 19.9 s", "run 23706a46cebd54f3 took 2.1 min", true)]
    [InlineData("last 2031-03-03 12:04", "last 2031-03-04 09:30", true)]
    [InlineData("a|…|d", "a|b|c|d", true)]
    [InlineData("key: …", "key: secret", true)]
    [InlineData("14 changes", "15 changes", false)]
    [InlineData("Not done after 60 min", "Not done after 30 min", false)]
    [InlineData("v1.36.8", "v1.36.9", false)]
    [InlineData("demo-worker-1", "demo-worker-2", false)]
    [InlineData("10.0.0.11:6443", "10.0.0.12:6443", false)]
    [InlineData("healthy", "not healthy", false)]
    [InlineData("a|c", "a|b|c", false)]
    [InlineData("…|b", "a|b|warning", false)]
    [InlineData("…|b|…|a|…", "a|b", false)]
    [InlineData("key: …", "key: secret|warning", false)]
    [InlineData("", "a", false)]
    [InlineData("a", "", false)]
    public void Only_ids_times_and_omissions_may_differ(string shown, string real, bool matches) =>
        new ShownOutput(Lines(shown)).Matches(Lines(real)).ShouldBe(matches);

    [Theory]
    [InlineData("", "a|b", "a|b")]
    [InlineData("a|…|z", "", "")]
    [InlineData("a|…|3 changes", "a|b|c|4 changes|warning", "a|…|4 changes|warning")]
    [InlineData("…|b|d|…", "a|b|c|d|e", "…|b|c|d|…")]
    [InlineData("…|b|d|…", "b|c|b|d|e", "…|b|d|…")]
    [InlineData("old|key: …", "new|key: secret", "new|key: …")]
    public void An_update_keeps_the_omissions(string shown, string real, string updated) =>
        new ShownOutput(Lines(shown)).UpdatedTo(Lines(real)).ShouldBe(Lines(updated));

    private static string[] Lines(string text) => text.Split('|', StringSplitOptions.RemoveEmptyEntries);
}
