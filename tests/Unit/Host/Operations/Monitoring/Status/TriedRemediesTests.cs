using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Status;

namespace Masterplan.Host.Tests.Operations.Monitoring.Status;

public sealed class TriedRemediesTests
{
    private const string Restart = "ssh demo w1 -- sudo crictl stopp";

    private static readonly DateTimeOffset Noon = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);

    private static readonly Condition Finding = new Condition("key", "part").Fails("Title", "Cause.").Advise(
        $"{Hint.Of("logs demo w1")} shows why. Run {Hint.Of($"{Restart} new")}. If that does not help, try {Hint.Of("bootstrap demo")}.",
        Remedy.Run(Remedy.Always, $"{Restart} new"),
        Remedy.Run(Remedy.StillFails, "bootstrap demo"));

    private static readonly Sighting Sighting = new(Noon, [$"{Restart} old", "bootstrap demo"]);

    /// <summary>The numbers are minutes after the finding was first shown.</summary>
    [Theory]
    [InlineData("bootstrap demo", 1, 5, 6, "ssh")]
    [InlineData("bootstrap demo", -1, 5, 6, "ssh bootstrap")]
    [InlineData("bootstrap demo", 1, 5, 4, "ssh bootstrap")]
    [InlineData("bootstrap demo", 1, 5, 35, "ssh bootstrap")]
    [InlineData("backup demo", 1, 5, 6, "ssh bootstrap")]
    [InlineData($"{Restart} old", 1, 1, 2, "bootstrap")]
    [InlineData($"{Restart} other", 1, 1, 2, "ssh bootstrap")]
    public void Only_a_recent_attempt_between_two_sightings_counts(string command, int began, int ended, int seen, string left)
    {
        Attempt attempt = new(command, Noon.AddMinutes(began), Noon.AddMinutes(ended));

        var finding = TriedRemedies.Withdraw(Finding, Sighting, [attempt], Noon.AddMinutes(seen));

        string.Join(' ', finding.Remedies.Select(remedy => remedy.Commands[0][0])).ShouldBe(left);
    }

    [Fact]
    public void The_advice_names_the_attempt_and_keeps_the_rest() =>
        TriedRemedies.Withdraw(Finding, Sighting, [new($"{Restart} old", Noon, Noon)], Noon.AddMinutes(1)).Advice.ShouldBe(
            $"`masterplan {Restart} old` ran at 12:00 UTC, and has not helped so far. `masterplan logs demo w1` shows more. "
            + "If the fault stays, try `masterplan bootstrap demo`.");
}
