namespace Masterplan.Activities.Clusters.Specs;

/// <summary>How much aliases may repeat, in all texts that share it. A few lines can otherwise expand to gigabytes.</summary>
internal sealed class AliasBudget(int mostValues, int mostCharacters)
{
    private const int MostValues = 10_000;
    private const int MostCharacters = 262_144;
    private const int MostOfFile = 4_000_000;

    private long _values;
    private long _characters;

    public string Refusal => string.Create(
        CultureInfo.InvariantCulture, $"Aliases may repeat at most {mostValues:N0} values and {mostCharacters:N0} characters in all.");

    /// <summary>For what somebody writes now, such as all manifests of a new or changed spec.</summary>
    public static AliasBudget OfNewText() => new(MostValues, MostCharacters);

    /// <summary>For a downloaded file, and for what a cluster has stored already.</summary>
    public static AliasBudget OfFile() => new(MostOfFile, MostOfFile);

    public bool TrySpend(long values, long characters)
    {
        _values += values;
        _characters += characters;
        return _values <= mostValues && _characters <= mostCharacters;
    }
}
