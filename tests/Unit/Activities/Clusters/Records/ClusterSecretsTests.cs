using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Activities.Tests.Clusters.Records;

public sealed class ClusterSecretsTests
{
    private readonly MemorySecrets store = new();

    [Fact]
    public void A_rotation_continues_after_a_key_that_was_adopted_from_a_master()
    {
        EncryptionKey.Use(EncryptionKey.Add([new("key3", "adopted"), new("key1", "old")]))[0].Name.ShouldBe("key4");
        EncryptionKey.Use([new("key2", "adopted"), new("key1", "old"), new("key2", "added before")])[0].Secret.ShouldBe("added before");
    }

    [Fact]
    public void Each_secret_is_made_once_and_handed_out_again_to_another_process()
    {
        var (first, second) = (Secrets(), Secrets());
        second.Authority("demo", CertificateAuthorityName.InfraEtcd).ShouldBe(first.Authority("demo", CertificateAuthorityName.InfraEtcd));
        second.EncryptionKeys("demo").ShouldBe(first.EncryptionKeys("demo"));
        second.SshKey("demo").ShouldBe(first.SshKey("demo"));
        second.ServiceAccountKeys("demo").ShouldBe(first.ServiceAccountKeys("demo"));
        Convert.FromBase64String(first.EncryptionKeys("demo").ShouldHaveSingleItem().Secret).Length.ShouldBe(32);
        store.Writes.ShouldBe(4);
    }

    [Fact]
    public void Many_at_once_get_the_same_authority()
    {
        var secrets = Secrets();
        Enumerable.Range(0, 16).AsParallel().Select(_ => secrets.Authority("demo", CertificateAuthorityName.Kubernetes)).Distinct().ShouldHaveSingleItem();
    }

    [Fact]
    public void A_forgotten_cluster_leaves_nothing()
    {
        var secrets = Secrets();
        secrets.SshKey("demo");
        secrets.SaveCertificates("demo", "n", new Dictionary<string, IssuedCertificate> { ["a"] = new("c", "k") });
        secrets.Certificates("demo", "n")["a"].PrivateKey.ShouldBe("k");
        secrets.DeleteAll("demo");
        store.Names.ShouldBeEmpty();
        secrets.Certificates("demo", "n").ShouldBeEmpty();
    }

    [Fact]
    public void A_registry_login_is_kept_by_host_replaced_and_deleted_without_its_neighbours()
    {
        var secrets = Secrets();
        secrets.SaveRegistryLogin("demo", "registry.example.org:5000", new("ci", "first"));
        secrets.SaveRegistryLogin("demo", "registry.example.org:5000", new("ci", "second"));
        secrets.SaveRegistryLogin("demo", "docker.io", new("me", "third"));
        secrets.SaveRegistryLogin("demo2", "docker.io", new("you", "fourth"));
        secrets.RegistryLogins("demo").ShouldBe(new Dictionary<string, RegistryLogin>
        {
            ["docker.io"] = new("me", "third"),
            ["registry.example.org:5000"] = new("ci", "second"),
        });
        secrets.DeleteRegistryLogin("demo", "docker.io");
        secrets.RegistryLogins("demo").Keys.ShouldBe(["registry.example.org:5000"]);
        secrets.RegistryLogins("demo2").Keys.ShouldBe(["docker.io"]);
        $"{new RegistryLogin("ci", "second")}".ShouldNotContain("second");
    }

    [Fact]
    public void A_wrong_registry_login_is_refused_with_every_fault()
    {
        var secrets = Secrets();
        var fault = Should.Throw<ConfigurationException>(() => secrets.SaveRegistryLogin("De mo", "https://registry.example.org", new("a:b", "")));
        fault.Faults.Select(one => one.Path).ShouldBe(["name", "host", "username", "password"]);
        store.Names.ShouldBeEmpty();
    }

    [Fact]
    public void An_encryption_key_decrypts_everywhere_before_it_encrypts_and_an_old_one_is_never_lost()
    {
        var first = EncryptionKey.First();
        var added = EncryptionKey.Add(first);
        added.Select(key => key.Name).ShouldBe(["key1", "key2"]);
        EncryptionKey.Add(added).ShouldBe(added);
        var used = EncryptionKey.Use(added);
        used.Select(key => key.Name).ShouldBe(["key2", "key1"]);
        EncryptionKey.Use(used).ShouldBe(used);
        var retired = EncryptionKey.Retire(used);
        retired.Where(key => !key.IsRetired).ShouldHaveSingleItem().ShouldBe(added[1]);
        EncryptionKey.Revive(retired).ShouldBe(used);
        EncryptionKey.Use(EncryptionKey.Add(retired)).Select(key => (key.Name, key.IsRetired)).ShouldBe([("key3", false), ("key2", false), ("key1", true)]);
    }

    private ClusterSecrets Secrets() => new(store, new CertificateFactory(new FakeTimeProvider()));
}
