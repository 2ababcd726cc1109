namespace Masterplan.Activities.Nodes.Files;

/// <summary>The memory that pods cannot use. It grows with the instance, because a larger node runs more pods.</summary>
internal static class ReservedMemory
{
    /// <summary>For the operating system, and the least for the kubelet and containerd.</summary>
    public const int BaseMib = 256;

    /// <summary>The smallest instance with a GPU. Other unknown types get the least.</summary>
    private const int GpuGib = 56;

    /// <summary>A size has the same memory in the families standard, cpu, memory and storage.</summary>
    private static readonly Dictionary<string, int> GibBySize = new(StringComparer.Ordinal)
    {
        ["tiny"] = 1, ["small"] = 2, ["medium"] = 4, ["large"] = 8, ["extra-large"] = 16, ["huge"] = 32, ["mega"] = 64, ["titan"] = 128,
        ["jumbo"] = 225, ["colossus"] = 320,
    };

    private static readonly (int FromGib, int ToGib, int Percent)[] Shares =
        [(0, 4, 25), (4, 8, 20), (8, 16, 10), (16, 128, 6), (128, int.MaxValue, 2)];

    public static int KubeletMib(string instanceType)
    {
        var hasGpu = instanceType.StartsWith("gpu", StringComparison.Ordinal);
        var gib = hasGpu ? GpuGib : GibBySize.GetValueOrDefault(instanceType.Split('.')[^1]);
        var total = Shares.Sum(share => (Math.Clamp(gib, share.FromGib, share.ToGib) - share.FromGib) * 1024 * share.Percent) / 100;
        return Math.Max(BaseMib, total - BaseMib);
    }
}
