using System.ComponentModel;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Undeletion;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class ClusterEndpoints
{
    private const string Yaml = "application/yaml";
    private const string Pem = "application/x-pem-file";

    public static void MapClusters(this IEndpointRouteBuilder api)
    {
        api.MapGet("/clusters", ListAsync).Answers<IReadOnlyList<ClusterLine>>("All clusters, each with its runs under way.");
        api.MapGet("/clusters/{name}", FindAsync).Answers<ClusterStatus>(
            "A cluster: nodes, etcd members, security groups, certificates, the disruption lock and the runs under way. What was seen "
                + "of it may be some seconds old, unless the query has fresh=true.", 404);
        api.MapPost("/clusters/{name}/plan", PlanAsync).Audited("Plan a cluster", AccessRole.Operator).ForPlans()
            .Answers<BootstrapPreview>("What a bootstrap would create, change, restart, revert and delete. Changes nothing.", 400);
        api.MapPost("/clusters/{name}/artifacts", ArtifactsAsync).Answers<ClusterArtifacts>(
            "The binaries and images that a cluster's nodes download. The cluster may not exist yet. Changes nothing.", 400);
        api.MapGet("/clusters/{name}/upgrade-check", CheckUpgradeAsync).Demand(AccessRole.Operator).ForPlans()
            .Answers<IReadOnlyList<string>>("What to fix before an upgrade to a version. Changes nothing.", 400);
        api.MapGet("/clusters/{name}/upgrade-outlook", UpgradeOutlookAsync).Demand(AccessRole.Operator).ForPlans()
            .Answers<UpgradeOutlook>("What to fix before an upgrade to a version, and what its drains destroy. Changes nothing.", 400);
        var logins = api.MapHostChanges();
        logins.MapPost("/clusters/{name}/registries/{host}", LogIn).Audited("Log in to a registry").Does(
            "Stores a password for a registry or mirror. Nodes get it with the next bootstrap. The cluster may not exist yet.", 400);
        logins.MapDelete("/clusters/{name}/registries/{host}", LogOut).Audited("Log out of a registry")
            .Does("Deletes the password for a registry or mirror. Nodes lose it with the next bootstrap.", 404);
        api.MapPost("/clusters/{name}/backups/fetch", FetchAsync).Audited("Fetch a backup")
            .Answers<FetchedBackup>("Fetches a backup from a bucket, and the cluster's state if this host has none or an older one.", 400);
        api.MapDryRun();
        api.MapOwnRuns();
        api.MapApplyPlan();
        api.MapDoctor();
        api.MapSelftest();
        api.MapKeyRing();
        api.MapHostChanges().MapSecrets();
        MapKnown(api.MapGroup("/clusters/{name}").AddEndpointFilter(RefuseUnknownAsync));
    }

    private static void MapKnown(RouteGroupBuilder known)
    {
        known.MapSpec();
        known.MapNodes();
        known.MapSavedAuditLogs();
        known.MapGet("/certificates", CertificatesAsync)
            .Answers<IReadOnlyList<CertificateLine>>("The certificates of a cluster, the first to end first.", 404);
        known.MapGet("/backups", BackupsAsync).Answers<IReadOnlyList<EtcdBackup>>("The backups of a cluster, newest first.", 404);
        known.MapGet("/backups/{id}/diff", DiffAsync).Demand(AccessRole.Operator).Answers<IReadOnlyList<ObjectDifference>>(
            "The objects that were created, changed and deleted since a backup, or since 'latest'. Shows no values.", 400, 404);
        known.MapLosses();
        known.MapSupportBundle();
        known.MapLeaving();
        known.MapGet("/volumes", VolumesAsync)
            .Answers<IReadOnlyList<ClusterVolume>>("The volumes and snapshots that a cluster has in the cloud.", 404);
        known.MapDelete("/locks/{holder}", UnlockAsync).Audited("Release a lock", AccessRole.Operator)
            .Does("Releases the reboot lock of a machine, or the disruption lock of a run that has ended.", 404, 409);
        known.MapDelete("/reboot-lock/{machine}", ReleaseRebootLockAsync).Audited("Take the reboot lock", AccessRole.Operator)
            .Does("Releases the reboot lock of a machine, which its machine id names.", 404);
        known.MapGet("/kubeconfig", KubeconfigAsync).Audited(HeldCredentials.ReadKubeconfig)
            .Prints(Yaml, "A kubeconfig with a new certificate for one person. Each is recorded.", 404, 409);
        known.MapGet("/kubeconfig/sign-in", SignInAsync)
            .Prints(Yaml, "A kubeconfig without secrets, for people who sign in at the cluster's identity provider.", 404, 409);
        known.MapGet("/ssh-key", SshKey).Audited(HeldCredentials.ReadSshKey)
            .Prints(Pem, "The private key with which the user core logs in to every node. Each reading is recorded.", 404);
    }

    private static async ValueTask<object?> RefuseUnknownAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var (http, name) = (context.HttpContext, context.HttpContext.GetRouteValue("name")!.ToString()!);
        http.Concerns(name);
        var cluster = await http.RequestServices.GetRequiredService<ClusterRegistry>().FindAsync(name, http.RequestAborted);
        if (cluster is null)
            return await UnknownAsync(http.RequestServices, name, http.RequestAborted);

        return await next(context);
    }

    /// <summary>In plain SQL, because many commands ask for it, and the first query of EF Core is slow.</summary>
    private static async Task<IResult> ListAsync(
        [Description("true looks at every cluster now, and adds its health.")] string? health,
        ISharedStore store, IServiceProvider services, ShippedWorkflows shipped, CancellationToken cancellationToken)
    {
        // The query would wait behind the writes.
        if (services.GetRequiredService<IStoreStatus>().Outage is { } outage)
            throw new StoreException(StoreFault.Away, outage.Reason);

        var (rows, addresses, isIdle) = await store.WriteAsync(session => (
            session.Rows("SELECT Name, Version, CreatedAt, SpecYaml, Resolved FROM Clusters ORDER BY Name", row => new ClusterRow
            {
                Name = row.GetString(0),
                Version = row.GetString(1),
                CreatedAt = ClusterDatabase.Stamps.ConvertFromProviderTyped(row.GetInt64(2)),
                SpecYaml = row.GetString(3),
                Resolved = row.IsDBNull(4) ? null : row.GetString(4),
            }),
            session.Rows("SELECT Cluster, MAX(Address) FROM Ledger WHERE Address IS NOT NULL GROUP BY Cluster",
                row => (Cluster: row.GetString(0), Address: row.GetString(1))).ToDictionary(StringComparer.Ordinal),
            session.Scalar("SELECT 1 FROM Instances WHERE Status=@p0 LIMIT 1", WorkflowStatus.Running) is null));
        if (rows.Count == 0)
            return Results.Ok(Array.Empty<ClusterLine>());
        var offered = Task.Run(shipped.OfferedAsync, cancellationToken);
        var underWay = isIdle ? [] : await services.GetRequiredService<ActiveRuns>().LinesAsync(null, cancellationToken);
        var runs = underWay.ToLookup(run => run.Cluster ?? "", StringComparer.Ordinal);
        var clusters = rows.ConvertAll(row => ClusterLine.Of(row) with
        {
            Cloud = CloudName.OfAddress(addresses.GetValueOrDefault(row.Name)) ?? runs[row.Name].FirstOrDefault()?.Cloud,
            Run = RunLine.Primary(runs[row.Name]),
            Runs = [.. runs[row.Name]],
        });
        if (health == "true")
            clusters = [.. await Task.WhenAll(clusters.Select(cluster => WithHealthAsync(cluster, services, cancellationToken)))];
        var updates = await offered;
        return Results.Ok(clusters.ConvertAll(cluster => cluster with { WorkflowUpdates = updates }));
    }

    private static async Task<ClusterLine> WithHealthAsync(
        ClusterLine cluster, IServiceProvider services, CancellationToken cancellationToken)
    {
        if (await services.GetRequiredService<ClusterWatch>().FindAsync(cluster.Name, cancellationToken, isFresh: true) is not { } status)
            return cluster;
        status = status with { Runs = await ShownRunsAsync(status, services, cancellationToken) };
        if (status.Health == HealthVerdict.Behind)
            return cluster with { Health = status.Health, Runs = status.Runs, Notices = [status.Conditions[0].Text] };

        var risks = status.Conditions.Where(condition => condition is { IsDue: true, Part: "exposure" or "backup" });
        return cluster with
        {
            Health = status.Health,
            Notices = [.. risks.Select(risk => risk.Text), .. cluster.Notices],
            Nodes = status.Nodes.Count,
            ReadyNodes = status.Nodes.Count(node => node.IsReady),
            Runs = status.Runs,
        };
    }

    private static async Task<IReadOnlyList<RunLine>> ShownRunsAsync(
        ClusterStatus status, IServiceProvider services, CancellationToken cancellationToken)
    {
        var shown = new List<RunLine>();
        foreach (var run in status.Runs)
        {
            var named = await services.GetRequiredService<WorkflowNames>().CompleteAsync(run, cancellationToken);
            shown.Add(named.At(services.GetRequiredService<HostSetup>()));
        }

        return shown;
    }

    private static async Task<IResult> FindAsync(
        string name, [Description("true looks at the cluster now.")] string? fresh, ClusterWatch watch,
        ShippedWorkflows shipped, IServiceProvider services, CancellationToken cancellationToken)
    {
        var isFresh = fresh == "true";
        if (await watch.FindAsync(name, cancellationToken, isFresh) is not { } status)
            return await UnknownAsync(services, name, cancellationToken);
        return Results.Ok(status with
        {
            Runs = await ShownRunsAsync(status, services, cancellationToken),
            WorkflowUpdates = await shipped.OfferedAsync(),
            Advice = isFresh ? await StatusAdvice.OfAsync(status, services, cancellationToken) : [],
        });
    }

    private static async Task<IResult> PlanAsync(
        string name,
        PlanRequest request,
        HttpContext context,
        ClusterChecks checks,
        BootstrapPreviews previews,
        [Description("Whether to skip the look at a cluster whose spec stays the same.")] bool? onlyChanged,
        CancellationToken cancellationToken)
    {
        context.Concerns(name);
        var input = RunInput.Of(name,
            (BootstrapOperation.Spec, request.ToYaml()),
            (BootstrapOperation.AdoptDefaults, request.AdoptDefaults),
            (BootstrapOperation.StartEmpty, request.StartEmpty));
        if (!context.User.IsAtLeast(AccessRole.Admin))
            await checks.GuardedEarlyAsync(input, cancellationToken);
        return Results.Ok(await previews.ReadAsync(input, onlyChanged == true, cancellationToken));
    }

    private static IResult LogIn(string name, string host, RegistryLogin login, HttpContext context, ClusterSecrets secrets)
    {
        context.Concerns(name);
        // ASP.NET does not decode slashes, which only a wrong host has.
        secrets.SaveRegistryLogin(name, Uri.UnescapeDataString(host), login);
        return Results.NoContent();
    }

    private static IResult LogOut(string name, string host, HttpContext context, ClusterSecrets secrets)
    {
        context.Concerns(name);
        var hosts = secrets.RegistryLogins(name).Keys.ToList();
        if (!hosts.Contains(host))
        {
            var fault = $"Cluster '{name}' has no login at '{host}'. It has logins at: {string.Join(", ", hosts.DefaultIfEmpty("none"))}.";
            return Problems.Of(StatusCodes.Status404NotFound, fault, exitCode: ExitCodes.BadInput);
        }

        secrets.DeleteRegistryLogin(name, host);
        return Results.NoContent();
    }

    private static async Task<IResult> CheckUpgradeAsync(string name, [Description("The version to reach, as v1.37.1.")] string? version,
        UpgradeCheck check, CancellationToken cancellationToken) =>
        Results.Ok((await check.ReadAsync(RunInput.Of(name, (UpgradeOperation.Version, version)), cancellationToken)).Findings);

    private static Task<UpgradeOutlook> UpgradeOutlookAsync(string name, [Description("The version to reach, as v1.37.1.")] string? version,
        [Description("The time of a soak, as 2d. It is checked too.")] string? soak,
        [Description("true if the soak would wait for an approval. It is checked too.")] string? approval,
        [Description("The address that the run would notify. It is checked too.")] string? webhook,
        UpgradeCheck check, CancellationToken cancellationToken)
    {
        var input = RunInput.Of(name,
            (UpgradeOperation.Version, version), (UpgradeOperation.Soak, soak), (UpgradeOperation.Approval, approval));
        input.Values[RunInput.WebhookName] = webhook;
        return check.ReadAsync(input, cancellationToken);
    }

    private static async Task<IResult> CertificatesAsync(string name, ClusterRegistry registry, CertificateInventory certificates,
        CancellationToken cancellationToken) =>
        Results.Ok(certificates.List(await registry.PlanAsync(name, cancellationToken)).Select(CertificateLine.Of));

    private static async Task<IResult> BackupsAsync(
        string name, BackupHistory backups, HttpContext context) =>
        Results.Ok(
            await backups.CheckAsync(new(context.RequestServices, RunInput.Of(name), context.RequestAborted)));

    private static async Task<IResult> DiffAsync(string name, string id, HttpContext context)
    {
        var scope = new OperationScope(context.RequestServices, RunInput.Of(name), context.RequestAborted);
        return Results.Ok(await BackupDiff.ReadAsync(await scope.OfClusterAsync(), id));
    }

    private static async Task<IResult> FetchAsync(string name, FetchRequest request, HttpContext context)
    {
        context.Concerns(name);
        var scope = new OperationScope(context.RequestServices, RunInput.Of(name), context.RequestAborted);
        if (request.Url is null or "" or RecordsFetch.OnlyCluster)
            await scope.Get<ClusterChecks>().SameCloudAsync(name, context.RequestAborted);
        return Results.Ok(await new RecordsFetch(scope).RunAsync(request.Url ?? "", request.Backup ?? EtcdBackups.Latest));
    }

    private static async Task<IResult> VolumesAsync(
        string name, ClusterRegistry registry, IClouds clouds, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(name, cancellationToken);
        return Results.Ok(await ClusterVolumes.ListAsync(clouds.Zone(plan.Spec.Zone), plan, cancellationToken));
    }

    private static async Task<IResult> ArtifactsAsync(string name, PlanRequest request, ClusterRegistry registry,
        [Description("The Kubernetes version, as v1.37.1; the cluster's if unset.")] string? version, CancellationToken cancellationToken)
    {
        var known = await registry.FindAsync(name, cancellationToken);
        var spec = SpecRevision.Revise(known, name, new(request.ToYaml()) { AdoptsDefaults = request.AdoptDefaults }).Spec;
        version = string.IsNullOrEmpty(version) ? known?.Version ?? spec.Kubernetes.Version : version;
        return KubernetesVersion.TryParse(version, out var wanted) && (SupportedVersions.Has(wanted) || IsOnTheWay(known, wanted))
            ? Results.Ok(ClusterArtifacts.Of(new(spec), wanted))
            : throw new ConfigurationException("The request", "version", $"'{version}' is not supported; use {SupportedVersions.Range}.");
    }

    /// <summary>A cluster that is past its support still needs its own version, and those that it has to pass through.</summary>
    private static bool IsOnTheWay(ClusterRow? known, KubernetesVersion wanted) =>
        SupportedVersions.HasDropped(wanted) && KubernetesVersion.TryParse(known?.Version, out var running) && running <= wanted;

    private static Task<IResult> UnlockAsync(
        string name, string holder, ClusterLocks locks, CancellationToken cancellationToken) => OrConflictAsync(async () =>
    {
        await locks.ReleaseAsync(name, holder, cancellationToken);
        return Results.NoContent();
    });

    private static async Task<IResult> ReleaseRebootLockAsync(
        string name, string machine, ClusterLocks locks, CancellationToken cancellationToken)
    {
        await locks.ReleaseRebootLockAsync(name, machine, cancellationToken);
        return Results.NoContent();
    }

    private static Task<IResult> KubeconfigAsync(
        string name, HttpContext context, ClusterKubeconfig kubeconfig,
        [Description("The user name in the certificate (default: your own).")] string? person,
        [Description("For how many days it is valid, 1 to 365; 1 if unset.")] string? days, CancellationToken cancellationToken)
    {
        context.Response.Headers.CacheControl = "no-store";
        var holder = string.IsNullOrEmpty(person) ? context.User.Identity!.Name! : person;
        return OrConflictAsync(async () =>
            Results.Text(await kubeconfig.RenderAsync(name, holder, context.Request.Number("days") ?? 1, cancellationToken), Yaml));
    }

    private static Task<IResult> SignInAsync(string name, ClusterKubeconfig kubeconfig, CancellationToken cancellationToken) =>
        OrConflictAsync(async () => Results.Text(await kubeconfig.RenderSignInAsync(name, cancellationToken), Yaml));

    private static async Task<IResult> OrConflictAsync(Func<Task<IResult>> act)
    {
        try
        {
            return await act();
        }
        catch (ConfigurationException exception)
        {
            return Problems.Of(StatusCodes.Status409Conflict, exception.Message);
        }
    }

    private static IResult SshKey(string name, HttpContext context, ClusterSecrets secrets)
    {
        context.Response.Headers.CacheControl = "no-store";
        return Results.Text(secrets.SshKey(name).PrivateKey, Pem);
    }

    private static async Task<IResult> UnknownAsync(IServiceProvider services, string name, CancellationToken token)
    {
        var unknown = await services.GetRequiredService<ClusterRegistry>().UnknownAsync(name, token);
        return Problems.Of(StatusCodes.Status404NotFound, unknown.Message, exitCode: ExitCodes.BadInput);
    }
}

internal sealed record FetchRequest(
    [property: Description("The bucket's address; the spec's if unset. 'cluster' reads only the cluster.")] string? Url,
    [property: Description("The backup's id; the latest if unset.")] string? Backup = null);

internal record PlanRequest(
    [property: Description("The cluster's spec, as an object or as YAML in a string; the stored spec, or the "
        + "defaults, if unset.")] JsonNode? Spec = null,
    [property: Description("Whether versions and images that the spec does not name become those of this release.")]
    bool AdoptDefaults = false,
    [property: Description("Whether a cluster that has lost all masters starts again without its objects.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    bool StartEmpty = false)
{
    /// <summary>JSON is YAML.</summary>
    public string ToYaml() => Spec switch
    {
        null => "",
        JsonValue text => text.ToString(),
        _ => Spec.ToJsonString(),
    };
}
