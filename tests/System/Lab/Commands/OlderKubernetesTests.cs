namespace Masterplan.Lab.Tests.Commands;

/// <summary>The setting belongs to a whole process, so this test starts a program.</summary>
public sealed class OlderKubernetesTests
{
    [LabFact]
    public async Task The_lab_admits_an_older_version_by_itself() =>
        (await LabProcess.LabAsync("artifacts", "list", "v1.34.3")).ShouldContain("registry.k8s.io/kube-apiserver:v1.34.3");
}
