using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Tests.Workflows;

public sealed class LossConsentTests
{
    public static TheoryData<string> Kinds => [.. Enum.GetNames<LossKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void An_answer_covers_the_ID_that_it_has_shown_whatever_the_sentences_say(string kind)
    {
        var shown = new Loss(Enum.Parse<LossKind>(kind), "one", "It is lost.");
        var (reworded, other) = (shown with { Text = "It will be gone." }, shown with { Key = "two" });

        var consent = LossConsent.Parse($"{LossConsent.Of([shown.Id])}");

        consent.Uncovered([shown, reworded, other]).ShouldBe([other]);
        LossConsent.Parse($"{LossConsent.None}").Uncovered([shown]).ShouldBe([shown]);
    }

    /// <summary>The text is the consent that 0.6.0 sends for the sentence "It is lost.".</summary>
    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_consent_to_sentences_covers_nothing_so_its_run_asks_again(string kind)
    {
        var shown = new Loss(Enum.Parse<LossKind>(kind), "one", "It is lost.");
        var other = new Loss(shown.Kind, "two", "Another one is lost.");

        LossConsent.Parse("-500ba50ff223").Uncovered([shown, other]).ShouldBe([shown, other]);
    }
}
