using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Commands;

/// <summary>What `./lab artifacts pack` does when it cannot finish. The tests of real Kubernetes use a finished folder.</summary>
public sealed class PackTests : IDisposable
{
    private static readonly string Lab = Path.Combine(AppContext.BaseDirectory, "Masterplan.Lab");

    private readonly string _place = Directory.CreateTempSubdirectory("masterplan-pack-").FullName;

    private string Folder => $"{_place}/packed";

    [LabFact]
    public async Task Missing_micromamba_is_named_and_nothing_is_left()
    {
        var programs = Directory.CreateDirectory($"{_place}/bin").FullName;
        foreach (var program in new[] { "bash", "cat", "dirname", "kill", "mkdir", "readlink", "rm" })
            File.CreateSymbolicLink($"{programs}/{program}", Tool.Find(program)!);

        var (code, _, error) = await RunAsync(programs, "pack", Folder);

        (code, error.Trim().Split('\n').Length).ShouldBe((1, 1), error);
        error.ShouldContain("needs micromamba");
        Directory.GetDirectories(_place, "packed*").ShouldBeEmpty();
    }

    [LabFact]
    public async Task Missing_package_is_named_and_nothing_is_left()
    {
        var (code, _, error) = await RunAsync(WithMicromamba("echo 'nothing provides traefik' >&2; exit 1"), "pack", Folder);

        code.ShouldBe(1);
        error.ShouldContain("conda-forge did not supply all of these packages: coredns=");
        error.ShouldContain("nothing provides traefik");
        Directory.GetDirectories(_place, "packed*").ShouldBeEmpty();
    }

    [LabFact]
    public async Task Killed_pack_leaves_no_folder_and_the_next_one_starts_again()
    {
        using (var pack = Start(WithMicromamba($"touch {_place}/started; exec sleep infinity"), "pack", Folder))
        {
            await LabCluster.UntilAsync("the pack has started", () => Task.FromResult(File.Exists($"{_place}/started")));
            pack.Kill();
            await pack.WaitForExitAsync(TestContext.Current.CancellationToken);
        }

        Directory.Exists(Folder).ShouldBeFalse();
        (await RunAsync(WithMicromamba("echo again >&2; exit 1"), "pack", Folder)).Error.ShouldContain("again");
        Directory.GetDirectories(_place, "packed*").ShouldBeEmpty();
    }

    [LabFact]
    public async Task Folder_with_other_files_is_refused_and_kept()
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText($"{Folder}/notes.txt", "mine");

        var (code, _, error) = await RunAsync(WithMicromamba("exit 1"), "pack", Folder);

        code.ShouldBe(1);
        error.ShouldContain("'notes.txt'. Name a new or empty folder.");
        File.ReadAllText($"{Folder}/notes.txt").ShouldBe("mine");
    }

    [LabFact]
    public async Task Only_a_spec_with_an_autoscaler_demands_its_image()
    {
        File.WriteAllText($"{_place}/spec.yaml", "addOns: {autoscaler: 'masterplan.example.org:8443'}");

        (await LabProcess.LabAsync("artifacts", "list")).ShouldNotContain("cluster-autoscaler");
        (await LabProcess.LabAsync("artifacts", "list", $"{_place}/spec.yaml")).ShouldContain("cluster-autoscaler");
    }

    public void Dispose() => Directory.Delete(_place, recursive: true);

    private static System.Diagnostics.Process Start(string path, params string[] arguments) =>
        Tool.Start(Lab, ["artifacts", .. arguments], new Dictionary<string, string> { ["PATH"] = path });

    private static async Task<(int Code, string Output, string Error)> RunAsync(string path, params string[] arguments)
    {
        using var process = Start(path, arguments);
        return await Tool.EndAsync(process);
    }

    /// <summary>Returns a PATH on which micromamba is this script.</summary>
    private string WithMicromamba(string script)
    {
        var file = $"{Directory.CreateDirectory($"{_place}/bin").FullName}/micromamba";
        File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return $"{_place}/bin:/usr/sbin:/usr/bin";
    }
}
