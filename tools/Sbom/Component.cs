using System.Security.Cryptography;

namespace Masterplan.Sbom;

/// <summary>A component, with the field names of CycloneDX. None contains others, because Trivy reads only the top level.</summary>
internal sealed record Component(string Type, string Name, string Version, string? Purl = null)
{
    /// <summary>Where the component is, unless it is a package of the program.</summary>
    public string? Description { get; init; }

    public IReadOnlyList<Hash>? Hashes { get; init; }

    public IReadOnlyList<Property>? Properties { get; init; }
}

internal sealed record Property(string Name, string Value);

internal sealed record Hash(string Alg, string Content)
{
    public static Hash Of(string file) => new("SHA-256", Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file))));
}
