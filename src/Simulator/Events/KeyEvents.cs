using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Events;

/// <summary>One of several masters gets a wrong encryption key.</summary>
internal static class KeyEvents
{
    private static readonly EncryptionKey Wrong = new("key1", Convert.ToBase64String(new byte[32]));

    public static EventKind Damaged { get; } = new("key-damaged", Damage);

    public static bool HasWrongKey(NodeState node) =>
        node.Machine.Disk.ReadText(ControlPlaneFiles.Encryption)?.Contains(Wrong.Secret) == true;

    private static string? Damage(Scene scene, Random random)
    {
        var masters = scene.World.Nodes().Where(node => scene.IsMaster(node) && scene.IsWell(node)).ToList();
        if (masters.Count < 3 || masters.Exists(HasWrongKey))
            return null;

        var master = random.OneOf(masters);
        var file = ControlPlaneFiles.EncryptionConfiguration([Wrong]);
        master.Machine.Disk.WriteText(ControlPlaneFiles.Encryption, file, "0600");
        return $"'{master.Name}' gets a wrong encryption key.";
    }
}
