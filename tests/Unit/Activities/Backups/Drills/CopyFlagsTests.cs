using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Backups.Drills;

public sealed class CopyFlagsTests
{
    [Fact]
    public void The_copy_has_neither_the_trust_nor_the_addresses_of_the_cluster()
    {
        var flags = CopyFlags.ApiServer(Real(), isOtherVersion: false);
        flags.ShouldNotContain(flag => flag.Contains("/pki/", StringComparison.Ordinal) || flag.Contains("12379", StringComparison.Ordinal));
        flags.ShouldNotContain(flag => flag.Contains("audit", StringComparison.Ordinal));
        flags.ShouldContain("--bind-address=127.0.0.1");
        flags.ShouldContain(flag => flag.StartsWith("--service-cluster-ip-range=", StringComparison.Ordinal));
        flags.Select(flag => flag.Split('=')[0]).Where(name => name != "--service-account-issuer").ShouldBeUnique();
    }

    [Fact]
    public void The_users_flags_stay_unless_they_call_out_and_only_the_same_version_emulates()
    {
        var real = Real("--feature-gates=A=true", "--enable-admission-plugins=ValidatingAdmissionWebhook,AlwaysPullImages",
            "--tracing-config-file=/etc/tracing.yaml", "--emulated-version=1.35");
        var flags = CopyFlags.ApiServer(real, isOtherVersion: true);
        flags.ShouldContain("--feature-gates=A=true");
        flags.ShouldContain("--enable-admission-plugins=AlwaysPullImages,NodeRestriction,DenyServiceExternalIPs");
        flags.ShouldContain(flag => flag.StartsWith("--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook", StringComparison.Ordinal));
        flags.Intersect(["--tracing-config-file=/etc/tracing.yaml", "--emulated-version=1.35"]).ShouldBeEmpty();
        CopyFlags.ApiServer(real, isOtherVersion: false).ShouldContain("--emulated-version=1.35");
    }

    private static StaticPod Real(params string[] more)
    {
        var path = Repository.PathOf("tests", "Unit", "Activities", "Golden", "nodes", "master", "etc", "kubernetes", "manifests", "kube-apiserver.yaml");
        const string Program = "    - kube-apiserver\n";
        var manifest = File.ReadAllText(path).Replace(Program, Program + string.Concat(more.Select(flag => $"    - {flag}\n")), StringComparison.Ordinal);
        return new("kube-apiserver", "", TextFile.Secret("/manifest", manifest), [], "");
    }
}
