namespace Masterplan.Runtime.Authoring;

public static class IdentityGenerator
{
    private static long _last = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    public static string GenerateId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>Consecutive ids share the pages of an index, so a checkpoint writes fewer of them. These ids can be guessed.</summary>
    internal static string NextId() => $"{Interlocked.Increment(ref _last):x16}";
}
