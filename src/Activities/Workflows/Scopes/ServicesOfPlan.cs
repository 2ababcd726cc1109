using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The host's services, but those that store something refuse changes or keep them in memory.</summary>
internal sealed class ServicesOfPlan(IServiceProvider host) : IServiceProvider
{
    private readonly ConcurrentDictionary<Type, object> _own = new()
    {
        [typeof(ResourceLedger)] = host.GetRequiredService<ResourceLedger>().ReadOnly,
        [typeof(ClusterRegistry)] = host.GetRequiredService<ClusterRegistry>().ReadOnly,
        [typeof(ISecretStore)] = new UnsavedSecrets(host.GetRequiredService<ISecretStore>()),
        [typeof(IDbContextFactory<ClusterDatabase>)] = new UnsavedRecords(host.GetRequiredService<IDbContextFactory<ClusterDatabase>>()),
    };

    public object? GetService(Type serviceType)
    {
        if (serviceType.IsAssignableTo(typeof(IStoresRecords)))
            return _own.GetOrAdd(serviceType, type => ActivatorUtilities.CreateInstance(this, type));

        return _own.GetValueOrDefault(serviceType) ?? host.GetService(serviceType);
    }
}
