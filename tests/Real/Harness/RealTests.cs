using System.Runtime.CompilerServices;

namespace Masterplan.Real.Harness;

/// <summary>The tests of a class share a cluster. Each leaves it healthy, so their order does not matter.</summary>
public abstract class RealTests(RealCluster cluster) : IClassFixture<RealCluster>, IAsyncDisposable
{
    protected const string Name = RealLab.Cluster;

    protected RealCluster Cluster => cluster;

    private protected RealLab Lab => cluster.Lab;

    protected static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public async ValueTask DisposeAsync()
    {
        await cluster.SaveEvidenceAsync();
        GC.SuppressFinalize(this);
    }
}

/// <summary>A test on real Kubernetes. Its limit ends a hanging test before the queue does, so that it leaves evidence.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RealFactAttribute : FactAttribute
{
    public RealFactAttribute(int minutes = 19, [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Timeout = (int)TimeSpan.FromMinutes(minutes).TotalMilliseconds;
}
