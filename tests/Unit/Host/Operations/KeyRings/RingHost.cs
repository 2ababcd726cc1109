using System.Text;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Host.Tests.Operations.KeyRings;

/// <summary>The parts of one host that use the key ring. A test can interrupt each of their accesses to the database.</summary>
internal sealed class RingHost : IDbContextFactory<ClusterDatabase>
{
    private readonly IDbContextFactory<ClusterDatabase> _databases;
    private Action? _interrupt;
    private int _accessesLeft;

    public RingHost(IDbContextFactory<ClusterDatabase> databases, string keys, TimeProvider? clock = null)
    {
        (_databases, Keys) = (databases, keys);
        Check = new(new(keys), this);
        Key = new(Check, this);
        Ring = new(Check, Key, this, clock ?? TimeProvider.System);
        Secrets = new(this, Key.ForStorage);
    }

    public string Keys { get; }

    public KeyRingCheck Check { get; }

    public CurrentKey Key { get; }

    public KeyRingReplacement Ring { get; }

    public SecretStore Secrets { get; }

    public bool WasInterrupted { get; private set; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public string Read(string name) => Encoding.UTF8.GetString(Secrets.Read(name)!);

    public void Write(string name, string value) => Secrets.Write(name, Encoding.UTF8.GetBytes(value));

    public Task BeginAsync() => Ring.BeginAsync(Token);

    public Task CompleteAsync() => Ring.CompleteAsync(hasOtherHosts: false, Token);

    public void InterruptAfter(int accesses, Action interrupt) =>
        (_accessesLeft, _interrupt, WasInterrupted) = (accesses, interrupt, false);

    public string CopyKeysTo(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in Directory.GetFiles(Keys))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
        return folder;
    }

    public ClusterDatabase CreateDbContext()
    {
        if (_interrupt is not null && _accessesLeft-- == 0)
        {
            WasInterrupted = true;
            _interrupt();
        }

        return _databases.CreateDbContext();
    }
}
