using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

/// <summary>Each change is proven by a login.</summary>
internal static class SshKeyChange
{
    private const string Revoked = "/etc/ssh/masterplan_revoked_keys";
    private const string Configuration = "/etc/ssh/sshd_config.d/10-masterplan.conf";
    private const int LargestFile = 1 << 20;

    /// <summary>Flatcar builds the second file from the folder of the first at each boot.</summary>
    private static readonly string[] Authorized = ["/home/core/.ssh/authorized_keys.d/ignition", "/home/core/.ssh/authorized_keys"];

    public static async Task AuthorizeAsync(ClusterScope scope, SshKey key)
    {
        await ChangeEachAsync(scope, Verbs.Authorize, "new", async node =>
        {
            var existing = await node.InspectAsync(Authorized, scope.CancellationToken);
            foreach (var path in existing.Keys)
                await AppendAsync(node, path, key.PublicKey, scope.CancellationToken);
        });
        await scope.WaitAsync(() => ProveAsync(scope, key, opens: true));
    }

    /// <summary>Removing the key would not last: at each boot, Exoscale's image installs the instance's first key.</summary>
    public static async Task RevokeAsync(ClusterScope scope, SshKey key)
    {
        await ChangeEachAsync(scope, Verbs.Revoke, "old", async node =>
        {
            // Without the list, sshd would refuse every key.
            await AppendAsync(node, Revoked, key.PublicKey, scope.CancellationToken);
            await AppendAsync(node, Configuration, $"RevokedKeys {Revoked}", scope.CancellationToken);

            // Flatcar starts an sshd for each connection, and needs no reload.
            await node.RunAsync(new("systemctl", "reload", "sshd.service"), scope.CancellationToken);
        });
        await scope.WaitAsync(() => ProveAsync(scope, key, opens: false));
    }

    public static bool IsPlanned(ClusterScope scope) =>
        scope.PlannedChanges.Any(change => change.Data is { Verb: Verbs.Replace, Kind: Subjects.SshKey });

    /// <summary>The cloud cannot change a key. No node can be launched without one, so a cancel does not come between the calls.</summary>
    public static Task<Progress> RegisterAsync(ClusterScope scope) => CloudActivity.ConvergeAsync(scope, async () =>
    {
        var (name, token) = (scope.Plan.SshKeyName, scope.CancellationToken);
        var found = await scope.Cloud.SshKeys.FindAsync(name, token);
        if (found is not null && KeyFingerprints.Recognize(scope, found.Fingerprint, scope.Secrets.SshKey(scope.Cluster).PublicKey))
        {
            SafePoint.Reach(scope.Context);
            return Progress.Done;
        }

        if (found is not null && await scope.ObserveAsync(async () => !await scope.OwnsAsync(found)))
            throw Ownership.Foreign(scope, ResourceKinds.SshKey, name);

        var hold = scope.Wait(() => SafePoint.Leave(scope.Context, "The cloud is getting the new SSH key.", "The SSH key is replaced"));
        if (!hold.IsDone)
            return hold;

        return await CloudOrders.ChangeAsync(
            scope,
            Change.Of(Verbs.Replace, Subjects.SshKey, name),
            () => found is null ? KeyFingerprints.RegisterAsync(scope, token) : scope.Cloud.SshKeys.DeleteAsync(name, token));
    });

    private static Task<Progress> ChangeEachAsync(
        ClusterScope scope, string verb, string key, Func<INode, Task> change) =>
        scope.OnEachAsync(scope.Plan.AllNodes, async node =>
        {
            await scope.ChangeAsync([Change.Of(verb, Subjects.LoginKey, key, node.Name)], () => change(node));
            return Progress.Done;
        });

    private static async Task AppendAsync(INode node, string path, string line, CancellationToken cancellationToken)
    {
        var fact = (await node.InspectAsync([path], cancellationToken)).GetValueOrDefault(path);
        var text = fact is null ? "" : Encoding.UTF8.GetString(await node.ReadAsync(path, 0, LargestFile, cancellationToken));
        if (text.Contains(line, StringComparison.Ordinal))
            return;

        var file = TextFile.Readable(path, $"{text.TrimEnd()}\n{line}\n".TrimStart());
        await node.UploadAsync([fact is null ? file : file with { Mode = fact.Mode, Owner = fact.Owner }], cancellationToken);
    }

    private static async Task ProveAsync(ClusterScope scope, SshKey key, bool opens)
    {
        // Connections are shared by their key. With another comment, the old key has to log in again.
        if (!opens)
            key = key with { PublicKey = $"{key.PublicKey} {Surroundings.Current.NewId():N}" };

        var held = await scope.HeldAsync();
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = scope.CancellationToken };
        await Parallel.ForEachAsync(scope.Plan.AllNodes, options, async (node, _) =>
        {
            var target = NodeTarget.Of(scope.Plan, await scope.InstanceAsync(node.Name), held, scope.Secrets);
            if (await OpensAsync(scope, target with { Key = key }) == opens)
                return;

            var found = opens ? "refuses the new SSH key" : $"still accepts the old SSH key, despite {Configuration}";
            throw new NodeException($"Node '{node.Name}' {found}. Check the configuration of its sshd.", isTransient: true);
        });
    }

    private static async Task<bool> OpensAsync(ClusterScope scope, NodeTarget target)
    {
        try
        {
            await using var node = await scope.Service<INodeConnector>().OpenAsync(target, scope.CancellationToken);
            await node.MustRunAsync(scope.CancellationToken, "true");
            return true;
        }
        catch (NodeException refusal) when (refusal.IsKeyRefused)
        {
            return false;
        }
    }
}
