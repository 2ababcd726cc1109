using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

/// <summary>Bad input in the environment and the files of the program itself.</summary>
public sealed class BadInstallationTests
{
    [Fact]
    public async Task A_wrong_limit_of_runs_stops_the_server_with_one_message()
    {
        await using var stage = Stage.OfProcesses();
        stage.Environment["MASTERPLAN_KEEP_RUNS"] = "0";
        var errors = (await stage.RunAsync("serve")).ShouldExitWith(2).Errors;
        errors.ShouldContain("MASTERPLAN_KEEP_RUNS");
        errors.ShouldNotContain("Exception");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Damaged_definition_file_is_named_with_the_place_of_the_damage_and_nothing_starts()
    {
        await using var stage = Stage.OfProcesses();
        await stage.BootstrapAsync();
        var file = Path.Combine(stage.CopyProgram(), "workflows", "cluster-bootstrap.json");
        var text = await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken);
        var runs = (await stage.RunAsync("runs")).Lines.Count;

        await File.WriteAllTextAsync(file, text[..5000], TestContext.Current.CancellationToken);
        var cut = (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(2);
        cut.Errors.ShouldContain(file);
        cut.Errors.ShouldContain("This is not JSON: line ");

        await File.WriteAllTextAsync(file, text.Replace("Masterplan.PlanCluster", "Masterplan.PlanKluster", StringComparison.Ordinal).Replace("\"activity\": \"End\"", "\"activity\": \"Ende\"", StringComparison.Ordinal), TestContext.Current.CancellationToken);
        var wrong = (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(2);
        wrong.Errors.ShouldContain("type: The activity type 'Masterplan.PlanKluster' is unknown.");
        wrong.Errors.ShouldContain("The flowchart has no activity 'Ende'.");

        await File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);
        (await stage.RunAsync("runs")).Lines.Count.ShouldBe(runs);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Damaged_child_is_named_in_a_new_data_folder_and_its_run_continues_after_the_repair()
    {
        await using var stage = Stage.OfProcesses();
        var file = Path.Combine(stage.CopyProgram(), "workflows", "bootstrap-cloud-resources.json");
        var text = await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(file, text.Replace("Masterplan.EnsureTemplate", "Masterplan.NoSuch", StringComparison.Ordinal), TestContext.Current.CancellationToken);

        var suspended = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1))).ShouldExitWith(3);

        suspended.Errors.ShouldContain("The activity type 'Masterplan.NoSuch' is unknown.");
        await File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);
        (await stage.RunAsync("runs", "retry", suspended.Run)).ShouldSucceed();
    }
}
