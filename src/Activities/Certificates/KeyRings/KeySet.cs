using System.Collections.Concurrent;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>Keys in memory. Data Protection never sees their folder, so it neither adds a key nor caches an outdated list.</summary>
internal sealed class KeySet(DirectoryInfo folder, IReadOnlyList<RingKey> keys)
{
    private const string NumberAttribute = "replacement";
    private const string CreationElement = "creationDate";

    private readonly ConcurrentDictionary<Guid, KeySet> _single = [];
    private readonly Lazy<IDataProtectionProvider> _provider = new(() => DataProtectionProvider.Create(
        folder, builder => InMemory(builder, folder, [.. keys.Select(key => key.Xml)])));

    public IReadOnlyList<RingKey> Keys => keys;

    /// <summary>A ciphertext has the id of its key after four bytes.</summary>
    public static Guid? KeyOf(byte[] ciphertext) => ciphertext.Length < 20 ? null : new Guid(ciphertext.AsSpan(4, 16));

    /// <summary>Null for another kind of file.</summary>
    public static RingKey? Parse(XElement xml)
    {
        if ((Guid?)xml.Attribute("id") is not { } id)
            return null;

        var createdAt = (DateTimeOffset?)xml.Element(CreationElement) ?? DateTimeOffset.UnixEpoch;
        return new(id, (int?)xml.Attribute(NumberAttribute) ?? 0, createdAt) { Xml = xml };
    }

    public RingKey? Find(Guid? id) => keys.FirstOrDefault(key => key.Id == id);

    public bool Opens(byte[] ciphertext) => Find(KeyOf(ciphertext)) is not null;

    public KeySet Only(RingKey key) => keys.Count == 1 ? this : _single.GetOrAdd(key.Id, _ => new(folder, [key]));

    public IDataProtector Protector(IEnumerable<string> purposes) => keys.Count == 0
        ? throw new CryptographicException($"The key ring '{folder.FullName}' has no key.")
        : _provider.Value.CreateProtector(purposes);

    /// <summary>The first key, or the successor of all these. It is not stored yet.</summary>
    public RingKey Generate()
    {
        var generated = new List<XElement>();
        var services = new ServiceCollection();
        InMemory(services.AddDataProtection(), folder, generated);
        using var provider = services.BuildServiceProvider();
        var now = TimeProvider.System.GetUtcNow();
        provider.GetRequiredService<IKeyManager>().CreateNewKey(now, now + KeyRingSetup.KeyLifetime);

        var xml = generated.Single();
        if (keys.Count > 0)
        {
            xml.SetAttributeValue(NumberAttribute, keys.Max(key => key.Number) + 1);

            // Releases up to 0.5.0 encrypt with the oldest key. This date keeps them from using a replaced one.
            xml.SetElementValue(CreationElement, keys.Min(key => key.CreatedAt).AddSeconds(-1));
        }

        return Parse(xml)!;
    }

    /// <summary>The file of a key of which only these facts were kept. Every release has used the same algorithm.</summary>
    public RingKey Rebuild(RingKey key, byte[] secret)
    {
        var xml = Generate().Xml;
        xml.SetAttributeValue("id", key.Id);
        xml.SetAttributeValue(NumberAttribute, key.Number);
        xml.SetElementValue(CreationElement, key.CreatedAt);
        RingKey.SecretIn(xml).Value = Convert.ToBase64String(secret);
        return Parse(xml)!;
    }

    private static void InMemory(IDataProtectionBuilder builder, DirectoryInfo folder, List<XElement> elements)
    {
        builder.UseKeyRing(folder);
        builder.DisableAutomaticKeyGeneration();
        builder.AddKeyManagementOptions(options => options.XmlRepository = new Repository(elements));
    }

    private sealed class Repository(List<XElement> elements) : IXmlRepository
    {
        public IReadOnlyCollection<XElement> GetAllElements() => elements.ConvertAll(element => new XElement(element));

        public void StoreElement(XElement element, string friendlyName) => elements.Add(element);
    }
}

/// <summary>The number counts the replacements that led to this key.</summary>
internal sealed record RingKey(Guid Id, int Number, DateTimeOffset CreatedAt)
{
    public XElement Xml { get; init; } = new("key");

    /// <summary>A replacement was completed with this key, perhaps on another database.</summary>
    public bool IsActivated { get; init; }

    public byte[] Secret => Convert.FromBase64String(SecretIn(Xml).Value);

    public static XElement SecretIn(XElement key) => key.Descendants("masterKey").Single().Element("value")!;

    public static string FileOf(Guid id) => $"key-{id}.xml";

    public override string ToString() => FileOf(Id);
}
