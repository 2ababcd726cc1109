namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// The state of each cluster's last upgrade.
/// Format 3 kept it as a secret, which no SQL script can decrypt. So it moves at its next change.
/// </summary>
internal sealed class UpgradeRecords(ReservationBook reservations, ISecretStore secrets) : IStoresRecords
{
    /// <summary>Null until the cluster's first upgrade.</summary>
    public UpgradeRecord? Find(string cluster) =>
        reservations.Find<UpgradeRecord>(new(cluster, ReservationKinds.Upgrade)) ?? FindInFormat3(secrets, cluster);

    public void Save(string cluster, UpgradeRecord record)
    {
        reservations.Save(new(cluster, ReservationKinds.Upgrade), record);
        secrets.DeleteAll(SecretOf(cluster));
    }

    public static UpgradeRecord? FindInFormat3(ISecretStore secrets, string cluster)
    {
        if (secrets.Read(SecretOf(cluster)) is not { } content)
            return null;

        var json = JsonSerializer.Deserialize<string>(content)!;
        return JsonSerializer.Deserialize<UpgradeRecord>(json);
    }

    private static string SecretOf(string cluster) => $"clusters/{cluster}/upgrade";
}
