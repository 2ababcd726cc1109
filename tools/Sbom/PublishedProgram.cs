using System.Reflection.Metadata;
using System.Text.Json.Nodes;

namespace Masterplan.Sbom;

/// <summary>The components in the folder of a self-contained build.</summary>
internal sealed class PublishedProgram(string folder)
{
    private const string RuntimePack = "runtimepack.";

    private readonly JsonObject _libraries = Read(Path.Combine(folder, "masterplan.deps.json"))["libraries"]!.AsObject();

    public Component Product => new("application", "masterplan", _libraries.First().Key.Split('/')[1]);

    /// <summary>NuGet's packages, including those of .NET itself.</summary>
    public IEnumerable<Component> Packages() =>
        from library in _libraries
        where (string?)library.Value!["type"] != "project"
        let parts = library.Key.Replace(RuntimePack, "", StringComparison.Ordinal).Split('/')
        select new Component("library", parts[0], parts[1], $"pkg:nuget/{parts[0]}@{parts[1]}");

    /// <summary>Studio is one npm package, which does not list the assemblies that it contains.</summary>
    public IEnumerable<Component> Studio()
    {
        var package = Read(Path.Combine(folder, "studio", "package.json"));
        var (name, version) = ((string)package["name"]!, (string)package["version"]!);
        var files = Directory.GetFiles(Path.Combine(folder, "studio", "_framework"), "*.wasm")
            .Where(file => !Path.GetFileName(file).StartsWith("dotnet.native.", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);

        var purl = $"pkg:npm/{name.Replace("@", "%40", StringComparison.Ordinal)}@{version}";
        return [new("application", name, version, purl) { Description = "Studio" }, .. files.Select(Assembly)];
    }

    /// <summary>Blazor wraps each assembly in a WebAssembly module. The metadata inside keep their format, and begin with "BSJB".</summary>
    private static Component Assembly(string file)
    {
        var bytes = File.ReadAllBytes(file);
        var start = bytes.AsSpan().IndexOf("BSJB\u0001\0\u0001\0"u8);
        using var provider = MetadataReaderProvider.FromMetadataImage([.. bytes.AsSpan(start)]);
        var metadata = provider.GetMetadataReader();
        var assembly = metadata.GetAssemblyDefinition();
        var version = PackageVersion(metadata) ?? assembly.Version.ToString();
        var name = metadata.GetString(assembly.Name);

        return new("library", name, version, $"pkg:nuget/{name}@{version}") { Description = "In Studio", Hashes = [Hash.Of(file)] };
    }

    /// <summary>An assembly's own version often has only the major number. The informational one is that of its package.</summary>
    private static string? PackageVersion(MetadataReader metadata)
    {
        foreach (var attribute in metadata.GetAssemblyDefinition().GetCustomAttributes().Select(metadata.GetCustomAttribute))
        {
            if (TypeOf(attribute, metadata) != "AssemblyInformationalVersionAttribute")
                continue;

            var value = metadata.GetBlobReader(attribute.Value);
            _ = value.ReadUInt16();
            return value.ReadSerializedString()?.Split('+')[0];
        }

        return null;
    }

    private static string? TypeOf(CustomAttribute attribute, MetadataReader metadata)
    {
        if (attribute.Constructor.Kind == HandleKind.MethodDefinition)
        {
            var declaring = metadata.GetMethodDefinition((MethodDefinitionHandle)attribute.Constructor).GetDeclaringType();
            return metadata.GetString(metadata.GetTypeDefinition(declaring).Name);
        }

        var parent = metadata.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent;
        if (parent.Kind != HandleKind.TypeReference)
            return null;

        return metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)parent).Name);
    }

    private static JsonNode Read(string file) => JsonNode.Parse(File.ReadAllText(file))!;
}
