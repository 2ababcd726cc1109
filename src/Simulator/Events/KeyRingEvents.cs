using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>An admin replaces the key ring just before the host is killed, so that its runs continue with another key.</summary>
internal static class KeyRingEvents
{
    /// <summary>Takes no time and no random number, so the kill strikes where it was aimed.</summary>
    public static async Task<string> AdvanceAsync(Scene scene, bool completes)
    {
        var ring = scene.Host.Services.GetRequiredService<KeyRingReplacement>();
        var old = ring.Describe().Key;
        await ring.BeginAsync(CancellationToken.None);
        if (!completes)
            return "An admin adds a key to the key ring.";

        await ring.CompleteAsync(hasOtherHosts: false, CancellationToken.None);
        scene.ReplacedKeys[old] = scene.Now;
        if (ring.Describe() is not { SecretsWithOldKey: 0, UnreadableSecrets: [] })
            scene.Break(Promise.Records, "After the key ring's replacement, a secret does not have the new key.");

        return "An admin replaces the key ring.";
    }

    public static bool HasReplacedKey(Scene scene, byte[] content, DateTimeOffset? madeAt) =>
        KeySet.KeyOf(content) is { } key
        && scene.ReplacedKeys.TryGetValue(RingKey.FileOf(key), out var replacedAt)
        && madeAt > replacedAt;
}
