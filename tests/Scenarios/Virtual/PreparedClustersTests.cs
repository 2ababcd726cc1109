using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Virtual;

public sealed class PreparedClustersTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("prepared-");
    private int _builds;

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Only_a_complete_cluster_of_the_same_spec_is_taken_from_the_folder()
    {
        await Should.ThrowAsync<IOException>(() => PreparedClusters.FindInAsync(_root.FullName, "one", _ => throw new IOException()));
        var built = await FindAsync("one");

        (await FindAsync("one")).ShouldBe(built);
        (await FindAsync("other")).Folder.ShouldNotBe(built.Folder);
        _builds.ShouldBe(2);
    }

    private Task<PreparedCluster> FindAsync(string spec) => PreparedClusters.FindInAsync(
        _root.FullName, spec, folder => Task.FromResult(new PreparedCluster(folder, TimeSpan.FromTicks(1_234_567_891), ++_builds)));
}
