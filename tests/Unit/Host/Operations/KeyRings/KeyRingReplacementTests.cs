using System.Net;
using System.Security.Cryptography;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Server.Formats;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Operations.KeyRings;

public sealed class KeyRingReplacementTests : IAsyncLifetime
{
    private const string Ssh = "clusters/demo/ssh";

    private readonly TemporaryFolder _root = new();
    private readonly FakeTimeProvider _clock = new();
    private ServiceProvider _services = null!;
    private RingHost _host = null!;
    private RingHost _withOldRing = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _services = await new OpenedData(Folder("data"), Folder("keys")).ServicesAsync();
        _host = HostWith(Folder("keys"));
        _host.Write(Ssh, "key");
        _withOldRing = HostWith(_host.CopyKeysTo(Folder("old")));
    }

    /// <summary>Keys are numbered from 0. A star marks an activated one.</summary>
    [Theory]
    [InlineData("0", null, "", 0)]
    [InlineData("0 1", 0, "", 0)]
    [InlineData("0 1", 1, "0", 1)]
    [InlineData("0 1", null, "0", 0)]
    [InlineData("0 1", null, "", 1)]
    [InlineData("0 1 2", null, "0 1", 1)]
    [InlineData("0 1", 7, "", 1)]
    [InlineData("0 1*", null, "0", 1)]
    [InlineData("0 1* 2", 0, "0", 1)]
    [InlineData("0 1* 2", 2, "2", 2)]
    public void Key_that_encrypts_follows_from_ring_state_and_secrets(string ring, int? stated, string ofSecrets, int expected)
    {
        var keys = ring.Split(' ').Select(text =>
            new RingKey(IdOf(text[0] - '0'), text[0] - '0', DateTimeOffset.UnixEpoch) { IsActivated = text.EndsWith('*') });
        var used = ofSecrets.Where(char.IsDigit).Select(digit => IdOf(digit - '0')).ToHashSet();
        var state = stated is { } number ? new KeyRingState(IdOf(number)) : null;

        KeyRingState.Choose([.. keys], state, () => used).Number.ShouldBe(expected);

        static Guid IdOf(int number) => new(number, 0, 0, new byte[8]);
    }

    [Fact]
    public async Task First_phase_adds_one_key_that_nothing_uses()
    {
        await _host.BeginAsync();
        await _host.BeginAsync();
        _host.Write(Ssh, "later");

        _withOldRing.Read(Ssh).ShouldBe("later");
        var files = Directory.GetFiles(_host.Keys);
        files.Length.ShouldBe(2);
        files.ShouldAllBe(file => File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task Old_key_opens_earlier_copies_but_no_proofs()
    {
        var copy = _host.Key.ForStorage.CreateProtector("object").Protect([1]);
        var plans = _host.Key.ForProofs.CreateProtector("plan");
        var plan = plans.Protect([2]);
        await _host.BeginAsync();
        plans.Unprotect(plan).ShouldBe([2]);

        await _host.CompleteAsync();

        _host.Key.ForStorage.CreateProtector("object").Unprotect(copy).ShouldBe([1]);
        Should.Throw<CryptographicException>(() => plans.Unprotect(plan));
        plans.Unprotect(plans.Protect([3])).ShouldBe([3]);
    }

    [Fact]
    public async Task Earlier_release_takes_the_new_key_from_a_new_ring()
    {
        await _host.BeginAsync();
        await _host.CompleteAsync();

        var written = OldestKey.Protector(new(_host.Keys)).Protect([1]);

        RingKey.FileOf(KeySet.KeyOf(written)!.Value).ShouldBe(_host.Ring.Describe().Key);
    }

    [Fact]
    public async Task Running_host_without_the_new_key_names_it_and_writes_nothing_until_it_has_it()
    {
        _withOldRing.Write(Ssh, "before");
        await _host.BeginAsync();
        await _host.CompleteAsync();

        Action[] uses = [() => _withOldRing.Write(Ssh, "lost"), () => _withOldRing.Read(Ssh), HostWith(_withOldRing.Keys).Check.RefuseOther];
        foreach (var use in uses)
            Should.Throw<SecretException>(use).Message.ShouldContain($"it lacks the file '{_host.Ring.Describe().Key}'");

        _host.CopyKeysTo(_withOldRing.Keys);
        _withOldRing.Read(Ssh).ShouldBe("before");
    }

    [Fact]
    public async Task Completion_is_refused_while_another_host_lacks_the_new_key()
    {
        await _host.BeginAsync();
        var early = _host.Ring.CompleteAsync(hasOtherHosts: true, Token);
        await _withOldRing.Ring.ReportAsync("second", Token);
        _clock.Advance(2 * KeyRingReplacement.ReportPeriod);

        (await Should.ThrowAsync<SecretException>(early)).Message.ShouldContain("missing on these hosts: second");
        (await Should.ThrowAsync<SecretException>(_withOldRing.CompleteAsync)).Message.ShouldContain("lacks the new key");
        _withOldRing.Read(Ssh).ShouldBe("key");

        _host.CopyKeysTo(_withOldRing.Keys);
        await _withOldRing.Ring.ReportAsync("second", Token);
        await _host.Ring.CompleteAsync(hasOtherHosts: true, Token);
        _withOldRing.Ring.Describe().ShouldSatisfyAllConditions(
            status => status.NextKey.ShouldBeNull(), status => status.SecretsWithOldKey.ShouldBe(0));
    }

    [Fact]
    public async Task Completion_needs_a_first_phase_and_its_file()
    {
        (await Should.ThrowAsync<ConfigurationException>(_host.CompleteAsync)).Message.ShouldContain("No replacement has begun");

        await _host.BeginAsync();
        File.Delete(Path.Combine(_host.Keys, _host.Ring.Describe().NextKey!));

        (await Should.ThrowAsync<SecretException>(_host.CompleteAsync)).Message.ShouldContain("lacks the new key");
        _withOldRing.Read(Ssh).ShouldBe("key");
    }

    [Fact]
    public async Task Damaged_secret_does_not_keep_the_others_under_the_old_key()
    {
        _host.Write("a-damaged", "value");
        await using var database = _host.CreateDbContext();
        var row = await database.Secrets.AsTracking().SingleAsync(secret => secret.Name == "a-damaged", Token);
        row.Content = [.. row.Content, 0];
        await database.SaveChangesAsync(Token);

        await _host.BeginAsync();
        await _host.CompleteAsync();

        _host.Ring.Describe().SecretsWithOldKey.ShouldBe(1);
        Should.Throw<SecretException>(() => _withOldRing.Read(Ssh));
    }

    [Fact]
    public async Task Replacement_ends_the_sessions_of_a_running_server()
    {
        await using var server = await TestServer.StartAsync(services => services.AddSecrets(new(Folder("server"))));
        var before = await server.TokenAsync(AccessRole.Admin);
        (await StatusAsync(HttpMethod.Post, "/api/key-ring/rotate", before)).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync(HttpMethod.Post, "/api/key-ring/complete", before)).ShouldBe(HttpStatusCode.OK);

        (await StatusAsync(HttpMethod.Get, "/api/key-ring", before)).ShouldBe(HttpStatusCode.Unauthorized);
        (await StatusAsync(HttpMethod.Get, "/api/key-ring", await server.TokenAsync(AccessRole.Admin))).ShouldBe(HttpStatusCode.OK);

        async Task<HttpStatusCode> StatusAsync(HttpMethod method, string path, string token) =>
            (await server.SendAsync(method, path, token: token)).StatusCode;
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _root.Dispose();
    }

    private RingHost HostWith(string keys) => new(_services.GetRequiredService<IDbContextFactory<ClusterDatabase>>(), keys, _clock);

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_root.Path, name)).FullName;
}
