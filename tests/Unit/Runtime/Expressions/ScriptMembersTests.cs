using System.Text.Json.Nodes;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Expressions;

/// <summary>Scripts from Elsa read what they read there, or publishing says that they cannot.</summary>
public sealed class ScriptMembersTests
{
    private static readonly (string Script, string Expected)[] Rows =
    [
        ("getInput('In').Hosts.Count", "3"),
        ("getInput('In').Hosts.count", "3"),
        ("getInput('In').Hosts.Length", "3"),
        ("getInput('In').Hosts['Count']", "3"),
        ("(({ Count }) => Count)(getInput('In').Hosts)", "3"),
        ("getInput('In').Hosts.Contains('b')", "true"),
        ("getInput('In').Hosts.IndexOf('c')", "2"),
        ("getInput('In').Count", "3"),
        ("getInput('In').Keys.join()", "Hosts,Tags,Own"),
        ("getInput('In').Tags.Values.Count", "1"),
        ("getInput('In').Tags.ContainsKey('zone')", "true"),
        ("variables.List.Count", "2"),
        ("getVariable('Numbers').Length", "2"),
        ("(variables.List.Add('z'), variables.List.Remove('x'), variables.List.join())", "y,z"),
        ("variables.Map.Count", "1"),
        ("variables.Map.Keys.join()", "a"),
        ("variables.Wait.TotalMinutes", "1530"),
        ("variables.Wait.Days + ' ' + variables.Wait.Hours + ' ' + variables.Wait.minutes", "1 1 30"),
        ("getInput('In').Own.Count", "7"),
        ("JSON.stringify(getInput('In').Tags) + getInput('In').Hosts.Count", """{"zone":"a"}3"""),
        ("variables.Tally.Count", "undefined"),
        ("({}).Values", "undefined"),
        ("(tags => (tags.Count = 5, JSON.stringify(tags)))(getInput('In').Tags)", """{"zone":"a","Count":5}"""),
        ("'text'.Days", "undefined"),
    ];

    [Fact]
    public async Task The_members_of_lists_dictionaries_and_durations_work()
    {
        await using var runtime = await TestRuntime.StartAsync();
        string[] variables =
        [
            """List:Object=["x","y"]""", "Numbers:Int32[]=[1,2]", """Map:StringDictionary={"a":"b"}""", "Wait:TimeSpan=1.01:30:00", "Tally={}",
        ];
        var steps = Rows.Select((row, index) => WriteJs($"W{index}", $"(() => {{ try {{ return `${{{row.Script}}}` }} catch {{ return 'fails' }} }})()"));
        var input = JsonNode.Parse("""{"Hosts": ["a", "b", "c"], "Tags": {"zone": "a"}, "Own": {"Count": 7}}""");

        await runtime.RunAsync(Definition("members", Sequence([.. steps]), variables, inputs: ["In"]), new() { ["In"] = input });

        runtime.Lines.Length.ShouldBe(Rows.Length);
        Rows.Zip(runtime.Lines).Where(pair => pair.First.Expected != pair.Second).ShouldBeEmpty();
    }

    [Fact]
    public async Task Publishing_warns_of_the_other_members()
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        string[] scripts = ["getLastResult().StatusCode", "getInput('In').FileName", "getInput('In').byteLength", "getInput('In').Hosts.Count"];

        var warnings = scripts.Select(script => runtime.Definitions.Warnings(Definition("members", WriteJs("W", script), inputs: ["In"])).Count);

        warnings.ShouldBe([1, 1, 1, 0]);
    }
}
