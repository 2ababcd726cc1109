namespace Masterplan.Host.Elsa.Definitions.Shipped;

/// <summary>The releases before 0.2.0 did not record which versions they had shipped, so those are recognised by their content.</summary>
internal static class UnmarkedReleases
{
    /// <summary>The newest shipped content among the versions; null if all are the user's own.</summary>
    public static string? BasisOf(ShippedWorkflow shipped, IReadOnlyList<StoredVersion> versions) =>
        Fingerprints(shipped.Id).Prepend(shipped.Fingerprint).FirstOrDefault(known => versions.Any(one => one.Fingerprint == known));

    /// <summary>Those of commit 430744d9, then those of commit a1644880.</summary>
    private static string[] Fingerprints(string id) => id switch
    {
        "certificate-renewal" => ["ae7e66009efd74f4", "9adeb8bc5cd688d2"],
        "cluster-backup" => ["2bc0a563d9bb2f52", "bac771d8a2116e88"],
        "cluster-bootstrap" => ["df5057c340bb030e", "05d9a8089c043c3e"],
        "cluster-restore" => ["2a1411f150dedb5c", "addadde25850e2e0"],
        "cluster-teardown" => ["ddb1257d0f89e6b0", "1a71be4de7fbbf0e"],
        "cluster-upgrade" => ["79839bd009bbb610", "0b5d274bdd0a5218"],
        "encryption-key-rotation" => ["2b0155f4afef2b2f"],
        "etcd-backup" => ["feda3827fff167d7", "1c2220a8beeb2056"],
        "load-balancers" => ["b3a172f76aa63b43"],
        "master-configure" => ["669bdbe03ece503d", "306acd61064aeaf3"],
        "master-replace" => ["3d729247febd9222", "1b34e4f428410163"],
        "node-launch" => ["57635145fc1340c6", "598c92ec8450ec5f"],
        "node-reboot" => ["cd2e00ea757a2cbc", "7733d114af0ce6d5"],
        "node-remove" => ["2ba3a0d4f9606c33", "40947e9805124ad6"],
        "node-upgrade" => ["0077bc492410a4b5", "09c6d193515ea083"],
        "os-maintenance" => ["01e02c57a49092a4", "9da6f41392c1e215"],
        "webhook" => ["80eea4184c534caf", "bedc21db9c423863"],
        "worker-add" => ["0a5916bf37a210d4", "6623f476b8096cc3"],
        "worker-configure" => ["e57a98b79a68fd26", "f8d60429cef414d5"],
        "worker-remove" => ["2457dba4d33496cf", "75e8c4aeeefb5f8c"],
        "worker-replace" => ["d778f74b8f8d2dec"],
        _ => [],
    };
}
