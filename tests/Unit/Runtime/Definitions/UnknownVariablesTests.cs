using System.Text.Json.Nodes;
using Masterplan.Runtime.Definitions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class UnknownVariablesTests
{
    [Theory]
    [InlineData("JavaScript", "variables.Ful.length", 1, 0)]
    [InlineData("JavaScript", "`${variables?.['full']}`", 1, 0)]
    [InlineData("JavaScript", "{ a: getVariable('Flul'), b: 1 }", 1, 0)]
    [InlineData("JavaScript", "const { Fulll } = variables", 1, 0)]
    [InlineData("JavaScript", "variables.Ful += 1", 1, 0)]
    [InlineData("Liquid", "{% for one in Variables.Ful %}{{ Variables['Fill'] }}{% endfor %}", 2, 0)]
    [InlineData("Literal", "${variable:Ful}", 1, 0)]
    [InlineData("JavaScript", "variables.Ful = []", 0, 1)]
    [InlineData("JavaScript", "getFul()", 0, 1)]
    [InlineData("JavaScript", "getVariable('Optional') ?? 1", 0, 1)]
    [InlineData("JavaScript", "setVariable(getWho(), 1); variables.Ful", 0, 1)]
    [InlineData("JavaScript", "setVariable('Own', getFull()); variables.Own + getCurrentValue() + getInput('Who')", 0, 0)]
    [InlineData("JavaScript", "'variables.Ful' + input.variables.Ful // variables.Ful", 0, 0)]
    [InlineData("JavaScript", "function getFul(variables) { return variables.Ful } getFul({})", 0, 0)]
    [InlineData("Liquid", "Variables.Ful {{ 'Variables.Ful' }} {% raw %}{{ Variables.Ful }}{% endraw %}", 0, 0)]
    public void A_misspelt_name_is_a_fault_and_a_doubtful_one_a_warning(string syntax, string text, int faults, int warnings)
    {
        var found = new UnknownVariables(new(With(Activity("Elsa.WriteLine", "Say", ("text", Input(syntax, text))))));
        (found.Faults.Count, found.Warnings.Count).ShouldBe((faults, warnings));
    }

    [Fact]
    public async Task Publishing_names_the_step_and_the_declared_variable()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var script = Activity("Elsa.RunJavaScript", "9df6290c", ("name", "Note"), ("script", Literal("variables.Ful.push(1)")));

        var fault = runtime.Definitions.Validate(With(script).ToJsonString()).ShouldHaveSingleItem();

        fault.Step.ShouldNotBeNull().Name.ShouldBe("Note");
        (fault.Path, fault.Message).ShouldBe((
            "root.activities[0].script.expression.value",
            "The step 'Note' uses the variable 'Ful', which is not declared in its scope. Did you mean 'Full'?"));
    }

    [Theory]
    [InlineData("workflows")]
    [InlineData("runbooks")]
    [InlineData("tests/Released/Workflows")]
    public void Our_own_workflows_have_none(string folder)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root!.FullName, "Workflows.sln")))
            root = root.Parent;

        foreach (var file in Directory.GetFiles(Path.Combine(root.FullName, folder), "*.json", SearchOption.AllDirectories))
        {
            var found = new UnknownVariables(new(JsonNode.Parse(File.ReadAllText(file))!.AsObject()));
            found.Faults.ShouldBeEmpty(file);
            found.Warnings.ShouldBeEmpty(file);
        }
    }

    private static JsonObject With(JsonObject step) => Definition("report", Sequence(step), ["Full"], inputs: ["Who"]);
}
