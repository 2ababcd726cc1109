using Masterplan.Activities.Clusters.Records;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>Asks for its keys at each call, so that a running host follows a replacement of the key ring at once.</summary>
internal sealed class RingProtector(
    Func<KeySet> toEncrypt, Func<byte[], KeySet> toDecrypt, params string[] purposes) : IDataProtector, IKnowsItsKey
{
    public IDataProtector CreateProtector(string purpose) =>
        new RingProtector(toEncrypt, toDecrypt, [.. purposes, purpose]);

    public byte[] Protect(byte[] plaintext) => toEncrypt().Protector(purposes).Protect(plaintext);

    public byte[] Unprotect(byte[] protectedData) => toDecrypt(protectedData).Protector(purposes).Unprotect(protectedData);

    public bool IsCurrent(byte[] ciphertext) => toEncrypt().Opens(ciphertext);
}
