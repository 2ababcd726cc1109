using Masterplan.Activities.Health.Notifications;

namespace Masterplan.Activities.Tests.Health.Notifications;

public sealed class NoticeBookTests
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly NoticeBook _book = new();

    [Fact]
    public void A_cause_gets_one_message_and_one_when_it_is_over()
    {
        _book.Raise(Problem("first"), ["chat"]);
        _book.Raise(Problem("second"), ["chat"]);
        _book.Resolve("backup", Noon);
        _book.Resolve("backup", Noon);
        _book.Raise(Problem("third"), ["chat"]);

        Drain("chat").ShouldBe(["Problem first", "Resolved first", "Problem third"]);
    }

    [Fact]
    public void A_problem_is_sent_again_only_for_a_node_that_it_has_never_named()
    {
        _book.Raise(Problem("first") with { Nodes = ["one", "two"] }, ["chat"]);
        _book.Raise(Problem("fewer") with { Nodes = ["two"] }, ["chat"]);
        _book.Raise(Problem("further") with { Nodes = ["two", "three"] }, ["chat"]);
        _book.Raise(Problem("relapse") with { Nodes = ["one", "two", "three"] }, ["chat"]);
        _book.Resolve("backup", Noon);

        Drain("chat").ShouldBe(["Problem first", "Problem further", "Resolved further"]);
    }

    [Fact]
    public void A_new_channel_hears_of_open_problems_and_never_of_the_end_alone()
    {
        _book.Raise(Problem("first"), ["chat"]);
        _book.Raise(Problem("second"), ["chat", "mail"]);
        _book.Tidy(["chat", "mail", "pager"], Noon);
        _book.Resolve("backup", Noon);

        Drain("mail").ShouldBe(["Problem first", "Resolved first"]);
        Drain("pager").ShouldBeEmpty();
    }

    [Fact]
    public void A_channel_keeps_its_newest_200_messages()
    {
        for (var number = 1; number <= 201; number++)
            _book.Announce(Problem($"{number}") with { Id = $"{number}" }, ["chat"]);

        Drain("chat").ShouldBe(Enumerable.Range(2, 200).Select(number => $"Problem {number}"));
    }

    [Fact]
    public void A_failing_channel_is_tried_at_least_every_30_minutes()
    {
        var notice = Problem("first");
        _book.Raise(notice, ["chat"]);
        for (var failure = 0; failure < 20; failure++)
            _book.Settle("chat", notice, "refused", Noon);

        _book.Outboxes["chat"].NextAt.ShouldBe(Noon.AddMinutes(30));
    }

    [Fact]
    public void A_repeated_event_is_sent_once()
    {
        var repaired = new Notice("repaired", "") { At = Noon };
        _book.Announce(repaired, ["chat"]);
        Drain("chat").Count.ShouldBe(1);

        _book.Announce(repaired, ["chat"]);
        Drain("chat").ShouldBeEmpty();
    }

    [Fact]
    public void A_message_is_sent_again_after_a_failure_or_a_crash_and_dropped_after_three_days_of_failures()
    {
        _book.Raise(Problem("first"), ["chat"]);
        var claimed = _book.Claim("chat", Noon).ShouldNotBeNull();
        _book.Claim("chat", Noon.AddMinutes(1)).ShouldBeNull();
        _book.Claim("chat", Noon.AddMinutes(2)).ShouldBe(claimed);

        _book.Settle("chat", claimed, "refused", Noon.AddMinutes(2));
        _book.Claim("chat", Noon.AddMinutes(2)).ShouldBeNull();
        _book.Claim("chat", Noon.AddMinutes(3)).ShouldBe(claimed);

        _book.Tidy(["chat"], Noon.AddDays(4));
        _book.Outboxes.ShouldBeEmpty();
    }

    private static Notice Problem(string subject) => new(subject, "") { Cause = "backup", Kind = NoticeKind.Problem, At = Noon };

    private List<string> Drain(string channel)
    {
        var sent = new List<string>();
        while (_book.Claim(channel, Noon) is { } notice)
        {
            sent.Add($"{notice.Kind} {notice.Subject}");
            _book.Settle(channel, notice, null, Noon);
        }

        return sent;
    }
}
