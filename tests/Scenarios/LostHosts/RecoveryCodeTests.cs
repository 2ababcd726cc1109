using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.LostHosts;

public sealed class RecoveryCodeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Length", "long")]
    public async Task A_new_host_takes_over_with_only_what_the_first_bootstrap_said_to_keep(bool replacesRing)
    {
        await using var stage = new Stage();
        var spec = stage.Spec(more: "backup: {bucket: copies}");
        var advice = (await stage.RunAsync("apply", "demo", "--spec", spec)).ShouldSucceed().Summary["warnings"];
        advice.ShouldContain("key-ring code");
        if (replacesRing)
        {
            await stage.SucceedAsync("key-ring rotate");
            await stage.SucceedAsync("key-ring rotate --complete");
            await stage.SucceedAsync("backup demo");
        }

        var code = (await stage.SucceedAsync("key-ring code")).Summary["code"];
        Directory.Delete(stage.Keys, recursive: true);
        Array.ForEach(Directory.GetFiles(stage.Data, "masterplan.db*"), File.Delete);

        (await stage.PipeAsync($"{code[..60]}\r\n{code[60..]}\r\n", "key-ring", "restore")).ShouldSucceed();
        await stage.SucceedAsync(Regex.Match(advice, @"backup demo --fetch [\w:/.-]+").Value);
        await stage.SucceedAsync("worker-add demo --workers 2");

        (await stage.SucceedAsync("key-ring code")).Summary["code"].ShouldBe(code);
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");
    }

    [Fact]
    public async Task A_damaged_code_changes_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var code = (await stage.SucceedAsync("key-ring code")).Summary["code"];
        Directory.Delete(stage.Keys, recursive: true);

        var random = new Random(127);
        var places = Enumerable.Range(0, 20).Select(_ => random.Next(1, code.Length - 2)).ToList();
        var mistyped = places.Select(place => code[..place] + (code[place] == 'A' ? 'B' : 'A') + code[(place + 1)..]);
        foreach (var damaged in mistyped.Concat(places.Select(place => code[..place])).Append($"'{code}'"))
            (await stage.PipeAsync(damaged, "key-ring", "restore")).ShouldExitWith(2).Errors.ShouldContain("Nothing was changed.");

        Directory.Exists(stage.Keys).ShouldBeFalse();
    }
}
