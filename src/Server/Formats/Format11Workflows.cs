using Masterplan.Activities.Migrations;
using Masterplan.Operations.Workflows;
using Masterplan.Server.Elsa.Definitions.Shipped;

namespace Masterplan.Server.Formats;

/// <summary>The releases before 0.2.0 did not record which versions they had shipped, so those are recognised by their content.</summary>
internal static class Format11Workflows
{
    /// <summary>Newer ones come first. A fingerprint includes the workflow's id, so it matches no version of another workflow.</summary>
    private static readonly string[] Fingerprints =
    [
        // Commit 430744d9
        "ae7e66009efd74f4", "2bc0a563d9bb2f52", "df5057c340bb030e", "2a1411f150dedb5c", "ddb1257d0f89e6b0", "79839bd009bbb610",
        "2b0155f4afef2b2f", "feda3827fff167d7", "b3a172f76aa63b43", "669bdbe03ece503d", "3d729247febd9222", "57635145fc1340c6",
        "cd2e00ea757a2cbc", "2ba3a0d4f9606c33", "0077bc492410a4b5", "01e02c57a49092a4", "80eea4184c534caf", "0a5916bf37a210d4",
        "e57a98b79a68fd26", "2457dba4d33496cf", "d778f74b8f8d2dec",

        // Commit a1644880
        "9adeb8bc5cd688d2", "bac771d8a2116e88", "05d9a8089c043c3e", "addadde25850e2e0", "1a71be4de7fbbf0e", "0b5d274bdd0a5218",
        "1c2220a8beeb2056", "306acd61064aeaf3", "1b34e4f428410163", "598c92ec8450ec5f", "7733d114af0ce6d5", "40947e9805124ad6",
        "09c6d193515ea083", "9da6f41392c1e215", "bedc21db9c423863", "6623f476b8096cc3", "f8d60429cef414d5", "75e8c4aeeefb5f8c",
    ];

    /// <summary>Records the newest shipped content of each workflow, as if its release had done so.</summary>
    public static void MarkShipped(MigratedTables tables)
    {
        var versions = tables.Read(
            "SELECT DefinitionId, Json FROM Definitions WHERE 'shipped/' || DefinitionId NOT IN (SELECT Name FROM Documents)",
            row => (Id: row.GetString(0), Fingerprint: StoredVersion.FingerprintOf(row.GetString(1))));
        foreach (var workflow in versions.ToLookup(version => version.Id, version => version.Fingerprint))
        {
            if (Fingerprints.FirstOrDefault(workflow.Contains) is not { } basis)
                continue;

            var state = new ShippedState(new(0, 1, 0), Sources: [basis], basis, basis, IsOffered: false);
            tables.Execute(ShippedStates.Upsert, ShippedStates.Prefix + workflow.Key, ShippedStates.Format(state));
        }
    }
}
