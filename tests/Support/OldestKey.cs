using Masterplan.Activities.Certificates.KeyRings;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Tests.Support;

internal static class OldestKey
{
    /// <summary>Encrypts with the oldest key of the ring, as releases up to 0.5.0 do.</summary>
    public static IDataProtector Protector(DirectoryInfo keys) =>
        DataProtectionProvider.Create(keys, builder => builder.UseKeyRing(keys)).CreateProtector(KeyRingSetup.Purpose);
}
