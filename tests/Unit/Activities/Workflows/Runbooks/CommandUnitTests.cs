using System.Diagnostics;
using Masterplan.Activities.Nodes.Commands;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class CommandUnitTests
{
    [Fact]
    public async Task Bash_gets_any_value_as_it_is()
    {
        var random = new Random(71);
        var values = Enumerable.Range(0, 200).Select(_ => random.GetString("'\"\\$`(){};&|*#! \n\r\t-=aé", random.Next(12))).ToList();
        var variables = values.Index().ToDictionary(value => $"V{value.Index}", value => value.Item);
        var references = string.Join(' ', variables.Keys.Select(name => $"\"${name}\""));
        var script = CommandUnit.ScriptOf($"printf '%s,' \"$@\" {references}\r\n", values, variables);

        using var bash = Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { RedirectStandardOutput = true })!;

        var output = await bash.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        output.Split(',').ShouldBe([.. values, .. values, ""]);
    }
}
