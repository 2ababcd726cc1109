using Masterplan.Activities.Certificates.KeyRings;

namespace Masterplan.Host.Tests.Operations.KeyRings;

public sealed class KeyRingFolderTests
{
    [Fact]
    public async Task A_host_reads_the_ring_while_another_host_writes_to_it()
    {
        using var folder = new TemporaryFolder();
        var (writer, reader) = (new KeyRingFolder(new(folder.Path)), new KeyRingFolder(new(folder.Path)));
        var key = writer.ReadFiles().Generate();
        writer.Add(key);

        var writing = Task.Run(() => Enumerable.Repeat(key, 200).ToList().ForEach(writer.Activate), TestContext.Current.CancellationToken);
        do
            reader.ReadFiles().Keys.ShouldHaveSingleItem();
        while (!writing.IsCompleted);

        await writing;
    }
}
