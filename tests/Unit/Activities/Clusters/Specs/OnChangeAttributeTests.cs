using System.Reflection;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class OnChangeAttributeTests
{
    private static readonly List<SpecField> Fields = SpecField.AllOf(new() { WorkerPools = [new() { Name = "gpu" }] });

    [Fact]
    public void Every_field_says_what_a_change_does_and_who_may_make_it() =>
        Fields.Where(field => field.Member.GetCustomAttribute<OnChangeAttribute>() is null).Select(field => field.Path)
            .ShouldBeEmpty("Add [OnChange(ChangeEffect.…, ChangedBy.…)] to these fields.");

    [Fact]
    public void Only_an_admin_chooses_an_image() =>
        Fields.Where(field => field.IsImage).ShouldAllBe(field => field.OnChange.ChangedBy == ChangedBy.AdminUnlessDefault);

    [Theory]
    [InlineData("access: {apiCidrs: [203.0.113.0/24]}", "access.apiCidrs")]
    [InlineData("access: {oidc: {groupsClaim: teams}}", "access.oidc.groupsClaim")]
    [InlineData("artifacts: {registries: {docker.io: 'https://mirror.example.org'}}", "artifacts.registries")]
    [InlineData("backup: {bucket: elsewhere, keep: 2}", "backup.bucket")]
    [InlineData("kubernetes: {serviceAccountIssuers: ['https://id.example.org']}", "kubernetes.serviceAccountIssuers")]
    [InlineData("operatingSystem: {imageUrl: 'https://example.org/flatcar.qcow2'}", "operatingSystem.imageUrl")]
    public void A_guarded_field_needs_an_admin_in_both_directions(string yaml, string path)
    {
        var (usual, changed) = (Read(""), Read(yaml));
        SpecChanges.ForAdmins(usual, changed).ShouldBe([path]);
        SpecChanges.ForAdmins(changed, usual).ShouldBe([path]);
        SpecChanges.ForAdmins(changed, changed).ShouldBeEmpty();
    }

    [Fact]
    public void An_operator_may_keep_an_image_or_take_that_of_the_release()
    {
        var (usual, own) = (Read(""), Read("images: {coreDns: 'example.org/coredns:v1.14.7'}"));
        SpecChanges.ForAdmins(usual, own).ShouldBe(["images.coreDns"]);
        SpecChanges.ForAdmins(own, own).ShouldBeEmpty();
        SpecChanges.ForAdmins(own, usual).ShouldBeEmpty();
    }

    [Fact]
    public void An_operator_may_add_a_pool_and_switch_add_ons() =>
        SpecChanges.ForAdmins(Read(""), Read("workerPools: [{name: gpu, count: 4}]\naddOns: {ingress: none}")).ShouldBeEmpty();

    private static ClusterSpec Read(string yaml) => ClusterSpecReader.Read(yaml, "demo");
}
