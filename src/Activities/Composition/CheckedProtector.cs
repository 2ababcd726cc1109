using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Composition;

/// <summary>Data Protection creates a key whenever it finds none, even to decrypt. This lets it do so only for a first secret.</summary>
internal sealed class CheckedProtector(Lazy<IDataProtector> inner, DirectoryInfo keys, KeyRingCheck check) : IDataProtector
{
    /// <summary>Further purposes are for copies in buckets, which may come from another database.</summary>
    private bool IsForDatabase { get; init; } = true;

    public IDataProtector CreateProtector(string purpose) =>
        new CheckedProtector(new(() => inner.Value.CreateProtector(purpose)), keys, check) { IsForDatabase = false };

    public byte[] Protect(byte[] plaintext)
    {
        check.RefuseOther();
        if (!inner.IsValueCreated)
            KeyRingSetup.CreateFolder(keys);
        return inner.Value.Protect(plaintext);
    }

    public byte[] Unprotect(byte[] protectedData)
    {
        if (!inner.IsValueCreated && KeyRingCheck.IdsOf(keys).Count == 0)
            throw new CryptographicException($"The key ring '{keys.FullName}' has no key.");
        var plaintext = inner.Value.Unprotect(protectedData);
        if (IsForDatabase)
            check.Confirm();
        return plaintext;
    }
}
