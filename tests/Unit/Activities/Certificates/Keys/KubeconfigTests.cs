using Masterplan.Activities.Certificates.Keys;

namespace Masterplan.Activities.Tests.Certificates.Keys;

public sealed class KubeconfigTests
{
    [Fact]
    public void The_administrators_kubeconfig_is_as_in_its_golden_file() =>
        Kubeconfig.Render("demo", "https://198.51.100.10:6443", "the authority\n", "kubernetes-admin", new("the certificate\n", "the key\n")).ShouldBeGolden("kubeconfig.yaml");

    [Fact]
    public void One_for_sign_in_holds_no_secret() =>
        Kubeconfig.RenderSignIn("demo", "https://198.51.100.10:6443", "the authority\n", new() { Issuer = "https://id.example.org", ClientId = "kubectl" }).ShouldBeGolden("kubeconfig-sign-in.yaml");

    [Fact]
    public void One_for_sign_in_trusts_the_providers_authority() =>
        Kubeconfig.RenderSignIn("demo", "", "", new() { CertificateAuthority = "pem" }).ShouldContain(", --certificate-authority-data=cGVt]");
}
