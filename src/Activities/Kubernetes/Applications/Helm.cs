using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Runs upstream's helm on a master. Values and credentials reach it as files in memory, and are deleted afterwards.</summary>
internal sealed class Helm(ClusterScope scope, Inventory chart)
{
    private const string Folder = "/run/masterplan-helm";
    private const string Source = "source";
    private const string TakeOwnership = "--take-ownership";
    private static readonly JsonProperty<int> FailuresProperty = new("HelmFailures");
    private const int MostFailures = 3;
    private const int LongestError = 1500;
    private const int Busy = 75;

    /// <summary>Helm outlives a killed host. The lock shows whether it still runs.</summary>
    private static readonly string[] Locked = ["flock", "--nonblock", "--conflict-exit-code", $"{Busy}", "/run/masterplan-helm.lock"];

    /// <summary>The node ends helm after its limit, so no older revision is still being worked on.</summary>
    private static readonly TimeSpan Abandoned = NodeLimits.Download + TimeSpan.FromMinutes(1);

    private string Program => $"{NodePaths.Downloads}/helm-{scope.Plan.Spec.HelmVersion}/helm";

    public Task InstallAsync(ChartSpec spec, JsonObject values, bool takesOwnership) =>
        UpgradeAsync(spec, values, takesOwnership ? [TakeOwnership] : []);

    /// <summary>The objects that an installation would apply. It changes nothing, and runs no hook.</summary>
    public async Task<List<JsonObject>> RenderAsync(ChartSpec spec, JsonObject values, bool isFirst)
    {
        // A dry run must not change the count of the installation's failures.
        var failures = scope.Context.Get(FailuresProperty);
        var output = "{}";
        try
        {
            output = await UpgradeAsync(spec, values, [TakeOwnership, "--dry-run=server", "--output=json"]);
        }
        catch (ApplicationFailedException) when (isFirst)
        {
            // A dry run skips the chart's folder crds, and then lacks those kinds. The installation reports every other fault.
        }

        scope.Context.Set(FailuresProperty, failures);

        // The client of OCI registries prints what it has pulled.
        var json = output.Split('\n').Last(line => line.StartsWith('{'));
        var release = JsonNode.Parse(json, documentOptions: new() { MaxDepth = 256 })!;
        return ManifestText.Read($"{release["manifest"]}", allowsDuplicateKeys: true).Objects;
    }

    private async Task<string> UpgradeAsync(ChartSpec spec, JsonObject values, string[] options)
    {
        List<NodeFile> files = [TextFile.Secret($"{Folder}/values.yaml", ManifestText.Write(values)), .. await SourceFilesAsync(spec)];
        string[] source = spec.Url.Length > 0
            ? [$"{Folder}/chart.tgz"]
            : [$"{(spec.IsOci() ? spec.Repository.TrimEnd('/') : Source)}/{spec.ChartName()}", $"--version={spec.Version}"];
        string[] upgrade =
        [
            "upgrade", chart.Name, .. source, "--install", "--create-namespace", $"--values={Folder}/values.yaml", "--reset-values",
            "--server-side=true", "--force-conflicts", "--hide-notes", .. options,
        ];
        return await RunAsync(files, spec.Url.Length > 0 || spec.IsOci() ? [upgrade] : [["repo", "update", Source], upgrade]);
    }

    public Task UninstallAsync() => RunAsync([], [["uninstall", chart.Name, "--ignore-not-found"]]);

    /// <summary>Returns once no helm can be working on the revision. Somebody else's helm cannot be seen, so it gets its time.</summary>
    public async Task WaitForEndAsync(HelmRelease release, bool isOwn)
    {
        var age = scope.Tempo.ToCloud(scope.Clock.GetUnshiftedNow() - release.CreatedAt);
        if (age > Abandoned && release.Status != "uninstalling")
            return;
        if (!isOwn && release.Status != "uninstalling")
        {
            throw new NotYetException($"Revision {release.Revision} is {release.Status}, and Masterplan did not start it. "
                + $"It counts as abandoned {scope.Tempo.Limit(Abandoned)} after its start");
        }

        foreach (var master in scope.Plan.Masters)
        {
            await using var node = await scope.OpenAsync(master.Name);
            await RequireIdleAsync(node);
        }
    }

    private static NodeFile Json(string name, JsonObject content) => TextFile.Secret($"{Folder}/{name}", ManifestText.Write(content));

    private async Task<NodeFile[]> SourceFilesAsync(ChartSpec spec)
    {
        if (spec.Url.Length > 0)
            return [new($"{Folder}/chart.tgz", await scope.DownloadAsync(spec), "0600")];
        var login = scope.LoginAt(spec.Repository);
        if (spec.IsOci())
        {
            var logins = new JsonObject();
            if (login is not null)
                logins[ApplicationDownloads.HelmKeyOf(spec.Repository)] = new JsonObject { ["auth"] = login.Encoded() };
            return [Json("registries.json", new() { ["auths"] = logins })];
        }

        var repository = new JsonObject
        {
            ["name"] = Source,
            ["url"] = spec.Repository,
            ["username"] = login?.Username ?? "",
            ["password"] = login?.Password ?? "",
        };
        return [Json("repositories.yaml", new() { ["repositories"] = new JsonArray(repository) })];
    }

    private async Task<string> RunAsync(List<NodeFile> files, string[][] commands)
    {
        var archive = await NodeBinaries.ArtifactAsync(
            scope, NodeArtifacts.HelmUrl(scope.Plan.Spec), $"{Program}.tar.gz");
        await using var node = await OpenMasterAsync();
        await RequireIdleAsync(node);
        await node.FetchAsync(archive with { Mode = "0644" }, scope.CancellationToken);
        await node.MustRunAsync(scope.CancellationToken,
            "tar", "-xzf", archive.Path, "-C", Path.GetDirectoryName(Program)!, "--strip-components=1", "linux-amd64/helm");
        await node.DeleteAsync([$"{Folder}/"], scope.CancellationToken);
        await node.UploadAsync([Credentials(), .. files], scope.CancellationToken);
        var result = new CommandResult(0, "", "");
        foreach (var command in commands.TakeWhile(_ => result.Succeeded))
            result = await node.RunAsync(new(Arguments(command)) { Limit = NodeLimits.Download }, scope.CancellationToken);
        await node.DeleteAsync([$"{Folder}/"], scope.CancellationToken);
        Judge(node, result);
        return result.Output;
    }

    private string[] Arguments(string[] command) =>
    [
        .. Locked, Program, .. command, $"--namespace={chart.Namespace}", $"--kubeconfig={Folder}/kubeconfig",
        $"--registry-config={Folder}/registries.json", $"--repository-config={Folder}/repositories.yaml",
        $"--repository-cache={Folder}/cache", $"--content-cache={Folder}/content",
    ];

    /// <summary>Helm has one exit code for a broken chart and for a repository that is down, so it gets a few attempts.</summary>
    private void Judge(INode node, CommandResult result)
    {
        var before = scope.Context.Get(FailuresProperty);
        var failures = result.Succeeded ? 0 : before + 1;
        scope.Context.Set(FailuresProperty, failures % MostFailures);
        if (result.Succeeded)
            return;
        // Before it is shortened, because a part of a secret would not be recognized.
        var error = new OwnSecrets(scope).Hide(result.Error.Trim()).ReplaceLineEndings(" ");
        throw new ApplicationFailedException(
            $"On node '{node.Name}', helm ended with exit code {result.ExitCode}: {error[^Math.Min(error.Length, LongestError)..]}",
            isTransient: failures < MostFailures);
    }

    private async Task RequireIdleAsync(INode node)
    {
        if ((await node.RunAsync(new([.. Locked, "true"]), scope.CancellationToken)).ExitCode == Busy)
            throw new NotYetException($"The helm of an earlier attempt is still running on node '{node.Name}'");
    }

    /// <summary>The first one whose API server is ready, because helm talks to that.</summary>
    private async Task<INode> OpenMasterAsync()
    {
        foreach (var master in scope.Plan.Masters)
        {
            if (await (await scope.ApiServerAsync(master.Name)).IsReadyAsync(scope.CancellationToken))
                return await scope.OpenAsync(master.Name);
        }

        throw new NotYetException(new Cause.ApiUnavailable(), "No API server is ready");
    }

    private NodeFile Credentials()
    {
        var profile = CertificateProfile.ForClient("helm", CertificateAuthorityName.Kubernetes, "masterplan-helm", "system:masters");
        var certificate = scope.Secrets.IssuerOf(scope.Cluster).Issue(profile, TimeSpan.FromHours(1));
        var server = $"https://127.0.0.1:{scope.Plan.Spec.Kubernetes.ApiPort}";
        var kubeconfig = Kubeconfig.Render(scope.Cluster, server, scope.Secrets.Trusted(scope.Cluster), "helm", certificate);
        return TextFile.Secret($"{Folder}/kubeconfig", kubeconfig);
    }
}
