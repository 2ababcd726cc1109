using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Operations.Setup;

/// <summary>A cloud is "rehearsal" or "exoscale", as in the option --cloud. Null means that it is not known.</summary>
internal static class CloudName
{
    public const string Exoscale = "exoscale";

    public static string? Of(bool? isRehearsal) => isRehearsal switch
    {
        true => CloudChoice.Rehearsal,
        false => Exoscale,
        null => null,
    };

    public static string? OfAddress(string? address) => string.IsNullOrEmpty(address) ? null : Of(CloudChoice.IsRehearsalAddress(address));

    public static string? OfLedger(IEnumerable<LedgerEntry> held) => OfAddress(held.Max(entry => entry.Address));

    /// <summary>A run's name ends with its cloud, so that the cloud is still known after a teardown.</summary>
    public static string? OfRunName(string? name) =>
        new[] { CloudChoice.Rehearsal, Exoscale }.FirstOrDefault(cloud => name?.EndsWith(Suffix(cloud), StringComparison.Ordinal) == true);

    public static string Label(string? cloud) => cloud == Exoscale ? "Exoscale" : cloud ?? "";

    public static string Suffix(string? cloud) => cloud is null ? "" : $" ({Label(cloud)})";
}
