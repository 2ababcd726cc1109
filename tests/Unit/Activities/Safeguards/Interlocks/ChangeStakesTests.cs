using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Safeguards.Interlocks;

public sealed class ChangeStakesTests
{
    /// <summary>The values of each argument that is no constant, by its file.</summary>
    private static readonly Dictionary<string, string[]> Variables = new()
    {
        ["RecordChanges subject"] = [Subjects.Upgrade, Subjects.Soak, Subjects.Rollback],
        ["ChartInstaller verb"] = [Verbs.Install, Verbs.Upgrade],
        ["ClaimSwap kind"] = ["PersistentVolumeClaim", "Pod"],
        ["ClusterObjects verb"] = [Verbs.Apply, Verbs.Update],
        ["DeleteResources kind"] = [.. ConstantsOf(typeof(ResourceKinds)).Values],
        ["ExtraReplicas id.Kind"] = ["Deployment"],
        ["Inventory Kind"] = ["ConfigMap"],

        // The callers of ChangeBy give the verb, and are checked themselves.
        ["Inventory verb"] = [],
        ["ObjectWriter saved.Resource.Kind"] = ["ConfigMap"],
        ["PendingDrain verb"] = [Verbs.Taint, Verbs.Untaint],
        ["PublishServices verb"] = [Verbs.Apply, Verbs.Delete],
        ["SshKeyChange verb"] = [Verbs.Authorize, Verbs.Revoke],
        ["StepChanges impact.Verb"] = [Verbs.Change, Verbs.Delete, Verbs.Stop],
        ["VolumeRetention verb"] = [Verbs.Release, Verbs.Retain],
        ["WebhookConfiguration verb"] = [Verbs.Enforce, Verbs.Relax],
    };

    [Fact]
    public void Each_change_in_the_source_is_classified()
    {
        var made = new List<(string Verb, string Kind)>();
        foreach (var (file, text) in Sources())
        {
            var calls = Regex.Matches(text, @"\bChange\.Of\(\s*(?<verb>[\w.]+),\s*(?<kind>[\w.]+),|\.ChangeBy\((?<verb>[\w.]+)[,)]");
            calls.Count.ShouldBe(Regex.Count(text, @"\bChange\s*\.Of\b|\.ChangeBy\b"), $"{file} has a change that this test cannot read.");
            made.AddRange(
                from call in calls
                from verb in ValuesOf(file, call.Groups["verb"].Value)
                from kind in call.Groups["kind"].Success ? ValuesOf(file, call.Groups["kind"].Value) : ["Deployment"]
                select (verb, kind));
        }

        made.ShouldContain((Verbs.Reboot, Subjects.Machine));
        made.ShouldContain((Verbs.Delete, Subjects.SecurityGroup));
        made.Where(change => !IsClassified(change.Verb, change.Kind)).ShouldBeEmpty();
    }

    [Fact]
    public void No_step_makes_a_change_from_text() =>
        Sources()
            .Where(source => source.Text.Contains("Activities.Clusters.Records;"))
            .Where(source => Regex.IsMatch(source.Text, @"new( Change)?\(\s*ChangeKind\.|new Change\("))
            .Select(source => source.File)
            .ShouldBeEmpty();

    [Fact]
    public void Each_verb_is_classified()
    {
        var subjects = ConstantsOf(typeof(Subjects)).Values;

        ConstantsOf(typeof(Verbs)).Values.Where(verb => !subjects.Any(kind => IsClassified(verb, kind))).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(DeletionCauses.Duplicate, "None")]
    [InlineData(DeletionCauses.NeverWorked, "None")]
    [InlineData(DeletionCauses.StateError, "Machine, Disk")]
    [InlineData("for any other reason", "Machine, Disk")]
    public void Only_an_instance_without_data_is_deleted_without_stakes(string cause, string expected) =>
        $"{ChangeStakes.Of(new ChangeData(Verbs.Delete, Subjects.Instance, "demo-master-1", Cause: cause))}".ShouldBe(expected);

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

    private static IEnumerable<(string File, string Text)> Sources() =>
        from file in Directory.EnumerateFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
        where !file.Contains("/obj/", StringComparison.Ordinal)
        select (Path.GetFileNameWithoutExtension(file), File.ReadAllText(file));

    private static string[] ValuesOf(string file, string argument) => argument.Split('.') switch
    {
        [nameof(Verbs), var name] => [ConstantsOf(typeof(Verbs))[name]],
        [nameof(Subjects), var name] => [ConstantsOf(typeof(Subjects))[name]],
        [nameof(ResourceKinds), var name] => [ConstantsOf(typeof(ResourceKinds))[name]],
        _ => Variables.GetValueOrDefault($"{file} {argument}").ShouldNotBeNull($"List the values of '{argument}' in {file}."),
    };

    private static bool IsClassified(string verb, string kind) => ChangeStakes.Of(new ChangeData(verb, kind, "", Detail: "infra")) is not null;

    private static Dictionary<string, string> ConstantsOf(Type type) =>
        type.GetFields().Where(field => field.IsLiteral).ToDictionary(field => field.Name, field => $"{field.GetRawConstantValue()}");
}
