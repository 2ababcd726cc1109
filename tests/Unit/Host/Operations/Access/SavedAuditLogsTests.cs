using System.Diagnostics;
using System.Text;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Server.Formats;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>Runs the masters' script with this machine's programs.</summary>
[Trait("Needs", "system")]
public sealed class SavedAuditLogsTests : IAsyncLifetime
{
    private readonly TemporaryFolder _root = new();
    private ServiceProvider _services = null!;

    private SavedAuditLogs Logs => new(_services.GetRequiredService<ISecretStore>(), "demo");

    public async ValueTask InitializeAsync() =>
        _services = await new OpenedData(_root.Path, $"{_root.Path}-keys").ServicesAsync();

    [Fact]
    public async Task Newest_whole_lines_of_all_files_are_saved_up_to_the_limit()
    {
        var line = new string('x', 999) + "\n";
        Write("audit-2031-03-01T10-00-00.000.log", "oldest\n");
        Write("audit-2031-03-02T10-00-00.000.log", string.Concat(Enumerable.Repeat(line, 25_000)));
        Write("audit.log", "newest\n");

        var name = Logs.Save("demo-master-1", DateTimeOffset.UnixEpoch, await ReadAsync());

        name.ShouldBe("19700101-000000-demo-master-1");
        var text = Encoding.UTF8.GetString(Logs.Find(name!)!);
        text.Length.ShouldBeInRange(SavedAuditLogs.MostBytes - line.Length, SavedAuditLogs.MostBytes);
        (text[..line.Length], text[^9..]).ShouldBe((line, "x\nnewest\n"));
    }

    [Fact]
    public async Task Empty_logs_are_skipped_and_the_oldest_are_dropped()
    {
        Logs.Save("demo-master-1", DateTimeOffset.UnixEpoch, await ReadAsync()).ShouldBeNull();

        Write("audit.log", "line\n");
        var packed = await ReadAsync();
        var names = Enumerable.Range(0, 12).Select(day => Logs.Save("demo-master-1", DateTimeOffset.UnixEpoch.AddDays(day), packed)!);

        names.Reverse().Take(SavedAuditLogs.Kept).ToList().ShouldBe(Logs.List());
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete($"{_root.Path}-keys", recursive: true);
        _root.Dispose();
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_root.Path, name), text);

    private async Task<byte[]> ReadAsync()
    {
        string[] arguments = ["-c", MasterAuditLog.Script, "audit-log", _root.Path, $"{SavedAuditLogs.MostBytes}"];
        using var shell = Process.Start(new ProcessStartInfo("sh", arguments) { RedirectStandardOutput = true })!;
        return Convert.FromBase64String(await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken));
    }
}
