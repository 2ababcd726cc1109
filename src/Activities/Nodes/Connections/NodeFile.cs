using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Nodes.Connections;

/// <summary>Missing folders get mode 0755, or 0700 for a file with mode 0600.</summary>
internal sealed record NodeFile(
    string Path, ReadOnlyMemory<byte> Content, string Mode = "0644", string Owner = "root:root")
{
    public FileFact Fact => new(Convert.ToHexStringLower(SHA256.HashData(Content.Span)), Mode, Owner);
}

/// <summary>
/// The hash is lower-case hexadecimal, the mode octal as in 0600, the owner as in root:root.
/// </summary>
internal sealed record FileFact(string Sha256, string Mode, string Owner);

internal sealed record NodeArtifact(string Url, string Sha512, string Path, string Mode = "0755")
{
    /// <summary>For a mirror that asks for a password.</summary>
    public RegistryLogin? Login { get; init; }
}
