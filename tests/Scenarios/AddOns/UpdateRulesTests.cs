using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.AddOns;

[Trait("Needs", "system")]
public sealed class UpdateRulesTests
{
    [Fact]
    public async Task Rehearsal_refuses_and_accepts_the_same_updates_as_an_api_server()
    {
        var updates = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "updates.txt")).Skip(1).ToList();
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await ApplyAsync("$1")).ShouldSucceed();

        var accepted = (await ApplyAsync("$2")).Output;

        updates.Where((update, index) => accepted.Contains(NameOf(index)) != update.StartsWith("accepted", StringComparison.Ordinal)).ShouldBeEmpty();

        Task<Ended> ApplyAsync(string side)
        {
            var objects = updates.Select((update, index) => ObjectOf(Regex.Replace(update, @"<(.*?)\|(.*?)>", side), NameOf(index)));
            return stage.KubectlAsync("apply", "--server-side", "--force-conflicts", "--validate=false", "-o", "name", "-f", stage.Write(string.Concat(objects)));
        }
    }

    private static string NameOf(int index) => $"case{index:000}";

    private static string ObjectOf(string update, string name)
    {
        var words = update.Replace("NAME", name).Split(' ', 4);
        if (words[2] == "CustomResourceDefinition")
            name = $"things.{name}.example.org";
        return $"---\n{{apiVersion: {words[1]}, kind: {words[2]}, metadata: {{name: {name}}}, {words[3]}}}\n";
    }
}
