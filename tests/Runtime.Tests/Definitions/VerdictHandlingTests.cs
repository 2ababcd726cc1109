using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring.Verdicts;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class VerdictHandlingTests
{
    private static readonly StepVerdict Verdict = new("Yes", "No", "Late") { Outputs = ["Decision"] };

    private readonly JsonObject _ask = Asking("Ask");

    /// <summary>Test and Log read the variable that Ask and Again write.</summary>
    [Theory]
    [InlineData("", null)]
    [InlineData("Ask->Work", null)]
    [InlineData("Ask:Yes->Work", null)]
    [InlineData("Ask:Late->Work", null)]
    [InlineData("Ask:No->Work", "No")]
    [InlineData("Ask:No->Log Ask->Work", "No")]
    [InlineData("Ask->Test", "No,Done")]
    [InlineData("Ask->Log", "No,Done")]
    [InlineData("Ask->Work Work->Test", "No,Done")]
    [InlineData("Test:False->Ask Ask->Test", "No,Done")]
    [InlineData("Test:True->Ask Ask->Work", null)]
    [InlineData("Ask:Yes->Log", null)]
    [InlineData("Ask:Late->Log Ask->Work", null)]
    [InlineData("Ask->Again Again->Test", null)]
    public void No_is_handled_by_its_port_or_by_a_later_reader(string lines, string? outcomes)
    {
        JsonObject[] steps = [_ask, Asking("Again"), Write("Work", "Answer"), WriteJs("Log", "getAnswer()"), Decision("Test", "getAnswer()")];

        var handling = Read(Chart(steps, lines.Split(' ', StringSplitOptions.RemoveEmptyEntries)));

        handling.OutcomesAfter("No").ShouldBe(outcomes?.Split(','));
    }

    [Theory]
    [InlineData("Variable", """{"id":"v-Answer"}""", true)]
    [InlineData("Variable", "Answer", true)]
    [InlineData("Variable", """{"id":"v-Other","name":"Other"}""", false)]
    [InlineData("JavaScript", "getVariable( 'Answer' ) == 'Yes'", true)]
    [InlineData("JavaScript", "variables.Answer", true)]
    [InlineData("JavaScript", "variables[\"Answer\"]", true)]
    [InlineData("JavaScript", "const { Answer } = variables; Answer", true)]
    [InlineData("JavaScript", "getOutputFrom('Ask', 'Decision')", true)]
    [InlineData("JavaScript", "getDecisionFromAsk()", true)]
    [InlineData("JavaScript", "getOutputFrom('Ask', 'Reason')", false)]
    [InlineData("JavaScript", "getDecisionFromAskAgain()", false)]
    [InlineData("JavaScript", "variables.Answers", false)]
    [InlineData("JavaScript", "getInput('Answer')", false)]
    [InlineData("JavaScript", "setVariable('Answer', 1)", false)]
    [InlineData("CSharp", "Variables.Answer == \"Yes\"", true)]
    [InlineData("Liquid", "{{ Variables.Answer }}", true)]
    [InlineData("Literal", "${variable:Answer}", true)]
    [InlineData("Literal", "The Answer", false)]
    public void Each_kind_of_expression_can_read_the_verdict(string type, string text, bool reads)
    {
        var handling = Read(Sequence(_ask, Activity("Elsa.If", "Test", ("condition", Input(type, text)))));

        (handling.IsRead, handling.IsTested).ShouldBe((reads, reads));
    }

    [Fact]
    public void Condition_of_a_loop_tests_the_verdict_of_its_body() =>
        Read(Activity("Elsa.While", "Loop", ("condition", Js("getAnswer() != 'Yes'")), ("body", Chart([_ask])))).IsTested.ShouldBeTrue();

    [Fact]
    public void Step_after_a_container_reads_the_verdict_without_testing_it()
    {
        var handling = Read(Sequence(Chart([_ask]), WriteJs("Log", "getAnswer()")));

        (handling.IsRead, handling.IsTested, handling.StoredIn).ShouldBe((true, false, "Answer"));
    }

    [Theory]
    [InlineData("Elsa.End", true)]
    [InlineData("Elsa.WriteLine", false)]
    public void Caller_gets_the_verdict_only_if_no_work_follows(string next, bool isHandled)
    {
        _ask["decision"] = To("Result");

        Read(Sequence(_ask, Activity(next, "Next"))).IsRead.ShouldBe(isHandled);
    }

    private static JsonObject Asking(string id) => Activity("Test.Ask", id, ("decision", To("v-Answer")));

    private VerdictHandling Read(JsonObject root)
    {
        Definition("asks", root, variables: ["Answer"], outputs: ["Result"]);
        return new(_ask, Verdict);
    }
}
