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
    [InlineData("Ask->Log", null)]
    [InlineData("Ask->Log Log->Work", null)]
    [InlineData("Ask->Log Log->Test", "No,Done")]
    [InlineData("Ask->Work Work->Test", "No,Done")]
    [InlineData("Test:False->Ask Ask->Test", "No,Done")]
    [InlineData("Test:True->Ask Ask->Work", null)]
    [InlineData("Ask:Yes->Log", null)]
    [InlineData("Ask:Late->Log Ask->Work", null)]
    [InlineData("Ask->Again Again->Test", null)]
    public void No_is_handled_by_its_port_or_by_a_later_decision(string lines, string? outcomes)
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

    [Theory]
    [InlineData("Copy", "getAnswer()", "", false)]
    [InlineData("Copy", "getAnswer() == 'Yes'", "variables.Copy", true)]
    [InlineData("Copy", "true", "variables.Copy", false)]
    [InlineData("Script", "`It is ${getAnswer()}`", "", false)]
    [InlineData("Script", "setOutcome(getAnswer())", "", true)]
    [InlineData("Script", "if (getAnswer() != 'Yes') throw 'no'", "", true)]
    [InlineData("Script", "getAnswer() == 'Yes'", "getOutputFrom('Script')", true)]
    [InlineData("Script", "getAnswer() == 'Yes'", "getLastResult()", true)]
    [InlineData("Script", "setCopy(getAnswer())", "getCopy()", true)]
    [InlineData("Script", "setVariable('Own', getAnswer())", "getOwn()", true)]
    [InlineData("Script", "variables.Copy = getAnswer()", "getCopy()", true)]
    [InlineData("Script", "variables.Copy == getAnswer()", "getCopy()", false)]
    public void Copy_of_the_verdict_counts_if_a_decision_tests_it(string kind, string script, string condition, bool isTested)
    {
        var copy = kind == "Copy" ? Set(kind, "Copy", script) : Activity("Elsa.RunJavaScript", kind, ("script", Literal(script)));

        Read(Sequence(_ask, copy, Decision("Test", condition))).IsTested.ShouldBe(isTested);
    }

    [Theory]
    [InlineData("getAnswer()", false)]
    [InlineData("getCopy()", true)]
    public void Decision_behind_a_loop_needs_the_verdicts_of_all_rounds(string condition, bool isTested)
    {
        var body = Chart([_ask, Set("Collect", "Copy", "getCopy() || getAnswer() != 'Yes'")], "Ask->Collect");
        var loop = Activity("Elsa.ForEach", "Each", ("body", body));

        Read(Sequence(loop, Decision("Test", condition))).IsTested.ShouldBe(isTested);
    }

    [Theory]
    [InlineData("Ask->Test Test:True->Work", null)]
    [InlineData("Ask->Log Log->Test Test:True->Work", null)]
    [InlineData("Ask->Work Work->Test", "Work")]
    [InlineData("Ask->Work Ask->Test", "Work")]
    [InlineData("Ask->Other Other:True->Test Other:False->Work", "Work")]
    public void Step_that_acts_before_the_decision_is_named(string lines, string? early)
    {
        JsonObject[] steps =
            [_ask, Write("Work", ""), WriteJs("Log", "getAnswer()"), Decision("Test", "getAnswer()"), Decision("Other", "true")];

        Read(Chart(steps, lines.Split(' '))).StepBeforeTest.ShouldBe(early);
    }

    [Theory]
    [InlineData("Elsa.SetOutput", "Elsa.End", true)]
    [InlineData("Elsa.WriteHttpResponse", "Elsa.End", true)]
    [InlineData("Elsa.SetOutput", "Elsa.WriteLine", false)]
    [InlineData("Masterplan.Notify", "Elsa.End", false)]
    public void Answer_hands_the_verdict_to_the_caller_if_no_work_follows(string answer, string next, bool isHandled)
    {
        var reader = Activity(answer, "Answer", ("value", Js("getAnswer()")));

        Read(Sequence(_ask, reader, Activity(next, "Next"))).IsTested.ShouldBe(isHandled);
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
        var drawing = new WorkflowDrawing(Definition("asks", root, variables: ["Answer", "Copy"], outputs: ["Result"]));
        return new(drawing.Find(_ask)!, Verdict);
    }
}
