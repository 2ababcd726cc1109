namespace Masterplan.Lab.Tests.Commands;

/// <summary>The setting belongs to a whole process, so these tests start programs.</summary>
public sealed class OlderKubernetesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("masterplan-older-").FullName;

    [LabFact]
    public async Task The_lab_admits_an_older_version_by_itself() =>
        (await LabProcess.LabAsync("artifacts", "list", "v1.34.3")).ShouldContain("registry.k8s.io/kube-apiserver:v1.34.3");

    [Trait("Length", "long")]
    [LabFact]
    public async Task A_cluster_of_an_older_version_is_built_and_later_commands_accept_it()
    {
        var spec = Path.Combine(_folder, "older.yaml");
        await File.WriteAllTextAsync(
            spec,
            "kubernetes: {version: v1.34.3}\nmasters: {count: 1}\nworkers: {count: 1}",
            TestContext.Current.CancellationToken);

        await using var lab = LabProcess.Start("older", spec);
        await lab.UntilBuiltAsync();

        var status = await LabProcess.LabAsync("run", "older", "status", "older");
        status.ShouldContain("v1.34.3");
        status.ShouldNotContain("past its support");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
