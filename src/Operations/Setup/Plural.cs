namespace Masterplan.Operations.Setup;

internal static class Plural
{
    /// <summary>A count with a noun whose plural ends in "s".</summary>
    public static string Of(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
