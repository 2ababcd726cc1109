namespace Masterplan.Runtime.Authoring;

public static class IdentityGenerator
{
    private static readonly Source Unpredictable = new(null, BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))));
    private static readonly AsyncLocal<Source?> Seeded = new();

    internal static Random Random => Current.Random ?? Random.Shared;

    private static Source Current => Seeded.Value ?? Unpredictable;

    /// <summary>For simulations: the ids of all work that the caller starts come from this source.</summary>
    public static void Use(Random random) => Seeded.Value = new(random, random.NextInt64());

    public static string GenerateId() =>
        Current.Random?.GetHexString(16, lowercase: true) ?? RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>Consecutive ids share the pages of an index, so a checkpoint writes fewer of them. These ids can be guessed.</summary>
    internal static string NextId() => $"{Current.Next():x16}";

    /// <summary>As long as a GUID without its dashes.</summary>
    internal static string LongId() => GenerateId() + GenerateId();

    private sealed class Source(Random? random, long last)
    {
        public Random? Random => random;

        public long Next() => Interlocked.Increment(ref last);
    }
}
