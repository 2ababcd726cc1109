using System.Security.Cryptography;

namespace Masterplan.Sbom;

/// <summary>A component, with the field names of CycloneDX.</summary>
internal sealed record Component(string Type, string Name, string Version, string? Purl = null)
{
    public IReadOnlyList<Hash>? Hashes { get; init; }

    public IReadOnlyList<Component>? Components { get; init; }
}

internal sealed record Hash(string Alg, string Content)
{
    public static Hash Of(string file) => new("SHA-256", Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file))));
}
