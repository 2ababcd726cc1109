using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes.Applications;

namespace Masterplan.Activities.Tests.Kubernetes.Applications;

public sealed class ApplicationDownloadsTests
{
    [Theory]
    [InlineData("docker.io", "registry-1.docker.io")]
    [InlineData("registry-1.docker.io", "docker.io")]
    public void Both_names_of_docker_hub_share_a_login(string stored, string used)
    {
        var logins = new Dictionary<string, RegistryLogin> { [stored] = new("user", "sesame") };

        ApplicationDownloads.LoginAt(logins, $"oci://{used}/charts").ShouldBe(logins[stored]);
        ApplicationDownloads.HelmKeyOf($"oci://{used}/charts").ShouldBe("https://index.docker.io/v1/");
        ApplicationDownloads.LoginAt(logins, "oci://quay.io/charts").ShouldBeNull();
    }
}
