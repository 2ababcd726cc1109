using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests;

public sealed partial class DocumentedPolicyTests
{
    /// <summary>The client's methods, and Exoscale's names of the operations that they call.</summary>
    private const string Operations = """
        ZoneApi.ListAsync list-zones
        ZoneApi.ListOwnAsync list-zones
        ZoneApi.GetTimeAsync list-zones
        IInstanceApi.GetConsoleAsync get-console-proxy-url
        IamApi.GetKeyAsync get-api-key
        IamApi.GetOrganizationPolicyAsync get-iam-organization-policy
        IInstanceTypeApi.ListAsync list-instance-types
        QuotaApi.ListAsync list-quotas
        IOperationApi.GetAsync get-operation
        TemplateApi.ListAsync list-templates
        TemplateApi.RegisterAsync register-template
        TemplateApi.DeleteAsync delete-template
        SshKeyApi.FindAsync get-ssh-key
        SshKeyApi.RegisterAsync register-ssh-key
        SshKeyApi.DeleteAsync delete-ssh-key
        ISecurityGroupApi.ListAsync list-security-groups
        ISecurityGroupApi.GetAsync get-security-group
        ISecurityGroupApi.CreateAsync create-security-group
        ISecurityGroupApi.DeleteAsync delete-security-group
        ISecurityGroupApi.AddRuleAsync add-rule-to-security-group
        ISecurityGroupApi.DeleteRuleAsync delete-rule-from-security-group
        ISecurityGroupApi.AttachAsync attach-instance-to-security-group
        AntiAffinityGroupApi.ListAsync list-anti-affinity-groups
        AntiAffinityGroupApi.CreateAsync create-anti-affinity-group
        AntiAffinityGroupApi.DeleteAsync delete-anti-affinity-group
        IInstanceApi.ListAsync list-instances
        IInstanceApi.GetAsync get-instance
        IInstanceApi.FindAsync get-instance
        IInstanceApi.CreateAsync create-instance
        IInstanceApi.StartAsync start-instance
        IInstanceApi.StopAsync stop-instance
        IInstanceApi.RebootAsync reboot-instance
        IInstanceApi.DeleteAsync delete-instance
        IInstanceApi.AddProtectionAsync add-instance-protection
        IInstanceApi.RemoveProtectionAsync remove-instance-protection
        ElasticIpApi.ListAsync list-elastic-ips
        ElasticIpApi.FindAsync get-elastic-ip
        ElasticIpApi.CreateAsync create-elastic-ip
        ElasticIpApi.ChangeHealthCheckAsync update-elastic-ip
        ElasticIpApi.DeleteAsync delete-elastic-ip
        ElasticIpApi.AttachAsync attach-instance-to-elastic-ip
        ElasticIpApi.DetachAsync detach-instance-from-elastic-ip
        PrivateNetworkApi.ListAsync list-private-networks
        PrivateNetworkApi.GetAsync get-private-network
        PrivateNetworkApi.AttachAsync attach-instance-to-private-network
        PrivateNetworkApi.DetachAsync detach-instance-from-private-network
        BlockStorageApi.ListAsync list-block-storage-volumes
        BlockStorageApi.FindAsync get-block-storage-volume
        BlockStorageApi.FindSnapshotAsync get-block-storage-snapshot
        BlockStorageApi.DetachAsync detach-block-storage-volume
        BlockStorageApi.DeleteAsync delete-block-storage-volume
        BlockStorageApi.ListSnapshotsAsync list-block-storage-snapshots
        BlockStorageApi.DeleteSnapshotAsync delete-block-storage-snapshot
        BlockStorageApi.CreateSnapshotAsync create-block-storage-snapshot
        BlockStorageApi.CreateAsync create-block-storage-volume
        BlockStorageApi.CreateFromSnapshotAsync create-block-storage-volume
        IamApi.ListRolesAsync list-iam-roles
        IamApi.FindRoleAsync get-iam-role
        IamApi.CreateRoleAsync create-iam-role
        IamApi.UpdatePolicyAsync update-iam-role-policy
        IamApi.DeleteRoleAsync delete-iam-role
        IamApi.ListKeysAsync list-api-keys
        IamApi.CreateKeyAsync create-api-key
        IamApi.DeleteKeyAsync delete-api-key
        """;

    [Fact]
    public void The_documented_policy_allows_exactly_what_the_program_calls()
    {
        var operations = Operations.Split('\n').Select(line => line.Split(' ')).ToDictionary(pair => pair[0], pair => pair[1]);
        string[] program = ["Masterplan.Activities", "Masterplan.Operations", "Masterplan.Server", "masterplan"];
        var called = program.Select(Assembly.Load).SelectMany(Calls);
        var allowed = Expressions().Matches(File.ReadAllText(Repository.PathOf("docs", "exoscale.md"))).SelectMany(match => match.Groups[1].Value.Split(", ")).Select(name => name.Trim('\''));
        allowed.ShouldBe(called.Select(method => operations.GetValueOrDefault(method, method)).Distinct(), ignoreOrder: true);
    }

    /// <summary>The methods of the client that an assembly refers to, also from lambdas and asynchronous methods.</summary>
    private static List<string> Calls(Assembly assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var reader = file.GetMetadataReader();
        return
        [
            .. from member in reader.MemberReferences.Select(reader.GetMemberReference)
               where member.Parent.Kind == HandleKind.TypeReference
               let type = reader.GetTypeReference((TypeReferenceHandle)member.Parent)
               let method = $"{reader.GetString(type.Name)}.{reader.GetString(member.Name)}"
               where reader.GetString(type.Namespace).StartsWith("Masterplan.Exoscale.", StringComparison.Ordinal) && method.Contains("Api.", StringComparison.Ordinal)
               select method,
        ];
    }

    [GeneratedRegex(@"operation in \[(.*?)\]")]
    private static partial Regex Expressions();
}
