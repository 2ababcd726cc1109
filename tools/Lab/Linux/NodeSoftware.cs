namespace Masterplan.Lab.Linux;

/// <summary>The programs of a lab's nodes: stand-ins, or real ones from a folder of artifacts.</summary>
/// <param name="Downloads">The folder that the mirror serves to them.</param>
/// <param name="Binds">What systemd-nspawn shows them of this machine.</param>
/// <param name="Real">The folder with a layer for their disks and containerd's images; unset where they run stand-ins.</param>
internal sealed record NodeSoftware(string Downloads, IReadOnlyList<string> Binds, string? Real = null);
