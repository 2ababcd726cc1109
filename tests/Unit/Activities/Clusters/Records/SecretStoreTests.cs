using System.Text;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Clusters.Records;

public sealed class SecretStoreTests : IAsyncLifetime
{
    private TestHost host = null!;

    private IDbContextFactory<ClusterDatabase> Databases => host.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>();

    public async ValueTask InitializeAsync() => host = await TestHost.StartAsync();

    [Fact]
    public void A_secret_is_read_as_it_was_written_and_replaced_whole()
    {
        var store = Store();
        store.Read("clusters/demo/ssh").ShouldBeNull();
        store.Write("clusters/demo/ssh", "first"u8);
        store.Write("clusters/demo/ssh", "second"u8);
        Encoding.UTF8.GetString(store.Read("clusters/demo/ssh")!).ShouldBe("second");
        using var database = Databases.CreateDbContext();
        Encoding.Latin1.GetString(database.Secrets.Single().Content).ShouldNotContain("second");
    }

    [Fact]
    public async Task Of_those_who_create_a_secret_at_once_all_get_the_same()
    {
        var store = Store();
        var made = await Task.WhenAll(Enumerable.Range(0, 16).Select(number => Task.Run(() => store.ReadOrAdd("clusters/demo/ssh", () => [(byte)number]), TestContext.Current.CancellationToken)));
        made.Select(bytes => bytes[0]).Distinct().ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(1, false)]
    [InlineData(90, true)]
    public void A_copy_of_the_key_ring_opens_later_secrets_though_its_key_expires_or_another_is_added(int daysLeft, bool isAnotherAdded)
    {
        var folder = Directory.CreateTempSubdirectory("masterplan-keys-");
        var (ring, copy, now) = (folder.CreateSubdirectory("ring"), folder.CreateSubdirectory("copy"), TimeProvider.System.GetUtcNow());
        using var plain = new ServiceCollection().AddDataProtection().PersistKeysToFileSystem(ring).Services.BuildServiceProvider();
        plain.GetRequiredService<IKeyManager>().CreateNewKey(now.AddDays(-90), now.AddDays(daysLeft));
        ring.GetFiles().Single().CopyTo(Path.Combine(copy.FullName, "key-copy.xml"));
        if (isAnotherAdded)
            plain.GetRequiredService<IKeyManager>().CreateNewKey(now.AddDays(-3), now.AddDays(90));

        Protector(copy).Unprotect(Protector(ring).Protect("later")).ShouldBe("later");

        ring.GetFiles().Length.ShouldBe(isAnotherAdded ? 2 : 1);
        folder.Delete(recursive: true);

        static IDataProtector Protector(DirectoryInfo keys) => OldestKey.Protector(keys);
    }

    [Fact]
    public void A_secret_of_another_key_ring_is_named()
    {
        Store().Write("clusters/demo/ssh", "x"u8);
        var fault = Should.Throw<SecretException>(() => Store().Read("clusters/demo/ssh"));
        fault.Message.ShouldStartWith("The secret 'clusters/demo/ssh' could not be decrypted: ");
        fault.Message.ShouldContain("key ring (MASTERPLAN_KEYS)");
        (fault.ExitCode, fault.IsTransient).ShouldBe((8, false));
    }

    [Fact]
    public void Deleting_removes_what_lies_below_and_nothing_beside()
    {
        var store = Store();
        store.Write("clusters/demo/ssh", "x"u8);
        store.Write("clusters/demo/certificates/n", "x"u8);
        store.Write("clusters/demo2/ssh", "x"u8);
        store.DeleteAll("clusters/demo");
        store.DeleteAll("clusters/never");
        store.Read("clusters/demo/ssh").ShouldBeNull();
        store.Read("clusters/demo/certificates/n").ShouldBeNull();
        store.Read("clusters/demo2/ssh").ShouldNotBeNull();
    }

    public ValueTask DisposeAsync() => host.DisposeAsync();

    /// <summary>A store with a key ring of its own.</summary>
    private SecretStore Store() => new(Databases, new EphemeralDataProtectionProvider().CreateProtector("test"));
}
