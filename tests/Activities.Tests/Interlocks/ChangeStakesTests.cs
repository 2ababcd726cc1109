using System.Text.RegularExpressions;
using Masterplan.Activities.Interlocks;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Tests.Interlocks;

public sealed class ChangeStakesTests
{
    [Fact]
    public void Each_verb_and_each_kind_of_change_in_the_source_is_classified()
    {
        var (verbs, subjects) = (ConstantsOf(typeof(Verbs)), ConstantsOf(typeof(Subjects)));
        var made = Directory.EnumerateFiles(Repository.PathOf("src", "Activities"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), @"Change\.Of\(\s*Verbs\.(\w+),\s*Subjects\.(\w+)"))
            .Select(call => (Verb: verbs[call.Groups[1].Value], Kind: subjects[call.Groups[2].Value]))
            .ToList();

        made.ShouldContain((Verbs.Reboot, Subjects.Machine));
        made.Where(change => !IsClassified(change.Verb, change.Kind)).ShouldBeEmpty();
        verbs.Values.Where(verb => !subjects.Values.Any(kind => IsClassified(verb, kind))).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("delete", "instance", "demo-master-1", "Machine, Disk")]
    [InlineData("stop", "instance", "demo-master-1", "Machine")]
    [InlineData("reboot", "instance", "demo-master-1", "Machine")]
    [InlineData("reboot", "machine", "demo-master-1", "Machine")]
    [InlineData("restart", "unit", "infra-etcd.service", "InfraEtcd")]
    [InlineData("restart", "unit", "kubelet.service", "None")]
    [InlineData("remove", "file", "/etc/kubernetes/manifests/kubernetes-etcd.yaml", "KubernetesEtcd")]
    [InlineData("remove", "file", "/etc/kubernetes/manifests/kube-apiserver.yaml", "ApiServer")]
    [InlineData("remove", "etcd-member", "demo-master-1", "InfraEtcd, Membership")]
    [InlineData("stop", "static-pod", "kube-apiserver", "")]
    public void A_change_has_its_stakes(string verb, string kind, string name, string expected) =>
        $"{ChangeStakes.Of(new ChangeData(verb, kind, name, Detail: "infra"))}".ShouldBe(expected);

    private static bool IsClassified(string verb, string kind) => ChangeStakes.Of(new ChangeData(verb, kind, "", Detail: "infra")) is not null;

    private static Dictionary<string, string> ConstantsOf(Type type) =>
        type.GetFields().ToDictionary(field => field.Name, field => $"{field.GetRawConstantValue()}");
}
