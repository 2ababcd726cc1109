using System.Text.RegularExpressions;
using Masterplan.Tests.Support;
using Mono.Cecil;

namespace Masterplan.Host.Tests.Layers;

/// <summary>The top-level types of <c>src</c>, their folders, and their references to each other.</summary>
internal sealed partial class SourceMap
{
    public SourceMap()
    {
        var projects = Directory.GetDirectories(Repository.PathOf("src"));
        var files = projects.SelectMany(FilesOf).ToDictionary(path => path, File.ReadAllText);
        var declarations = (
            from file in files
            let space = Namespace().Match(file.Value).Value
            from declaration in Declaration().Matches(file.Value)
            select (Name: $"{space}.{declaration.Groups["name"]}", Path: file.Key))
            .ToLookup(one => one.Name, one => one.Path);

        Types =
        [
            .. from type in projects.SelectMany(project => ModuleOf(project).Types)
            where type.Namespace.StartsWith("Masterplan", StringComparison.Ordinal)
            from path in declarations[NameOf(type)].DefaultIfEmpty()
            where path is not null || !IsProtocol(type)
            select Locate(type, path, files),
        ];
        References = [.. Compiled().Union(Inlined())];
    }

    /// <summary>A partial type is listed for each of its files.</summary>
    public IReadOnlyList<SourceType> Types { get; }

    public IReadOnlyList<Reference> References { get; }

    private static string FolderOf(string space) => "src" + space["Masterplan".Length..].Replace('.', '/');

    private IEnumerable<Reference> Compiled()
    {
        var byName = Types.ToLookup(type => type.Definition.FullName);
        return
            from type in Types
            from name in UsedTypes.Of(type.Definition)
            from used in byName[name]
            select new Reference(type, used);
    }

    /// <summary>
    /// Constants and <c>nameof</c> leave no trace in an assembly, so these come from the text.
    /// </summary>
    private IEnumerable<Reference> Inlined()
    {
        var bySpelling = (
            from type in Types
            from spelling in SpellingsOf(type.Definition)
            select (Spelling: spelling, Type: type))
            .ToLookup(one => one.Spelling, one => one.Type);

        return
            from type in Types.DistinctBy(type => type.Code)
            from mention in Mention().Matches(type.Code)
            from used in bySpelling[mention.Groups["spelling"].Value]
            where type.Sees(used)
            select new Reference(type, used);
    }

    private static IEnumerable<string> SpellingsOf(TypeDefinition type) => type.Fields
        .Where(field => field.IsLiteral)
        .Select(field => $"{type.Name}.{field.Name}")
        .Append(type.Name);

    private static SourceType Locate(TypeDefinition type, string? path, Dictionary<string, string> files)
    {
        // Only a Razor component has no declaration. Reading fails for any other type.
        path ??= Repository.PathOf(FolderOf(type.Namespace), $"{NameOf(type).Split('.')[^1]}.razor");
        var text = files.GetValueOrDefault(path) ?? File.ReadAllText(path);
        var folder = Path.GetRelativePath(Repository.Root, Path.GetDirectoryName(path)!);
        return new(type, folder, Comment().Replace(text, ""));
    }

    /// <summary>The compiler of protocol buffers writes these types.</summary>
    private static bool IsProtocol(TypeDefinition type) =>
        type.Namespace.EndsWith(".Autoscaling.Protocol", StringComparison.Ordinal);

    /// <summary>Without the number of type parameters, and without the prefix of a file-local type.</summary>
    private static string NameOf(TypeDefinition type) =>
        $"{type.Namespace}.{type.Name.Split('`')[0].Split("__")[^1]}";

    private static IEnumerable<string> FilesOf(string project) => Directory
        .EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
        .Where(path => !path.StartsWith($"{project}/obj/", StringComparison.Ordinal));

    private static ModuleDefinition ModuleOf(string project)
    {
        var name = Path.GetFileName(project);
        return UsedTypes.Read(name == "Host" ? "masterplan" : $"Masterplan.{name}");
    }

    [GeneratedRegex(@"(?<=^namespace )[\w.]+", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(
        @"^([a-z]+ )*((class|record|struct|interface|enum) (?<name>\w+)|delegate .*? (?<name>\w+)(<.*>)?\()",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex("""
        \b (?= [A-Z] ) (
            (?<= ( nameof\( | using\ static\ ) [\w.]* ) (?<spelling> \w+ )
            | (?= (?<spelling> \w+ \. \w+ ) ) )
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Mention();

    [GeneratedRegex("^ *//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();
}

internal sealed class SourceType(TypeDefinition definition, string folder, string code)
{
    public TypeDefinition Definition => definition;

    public string Folder => folder;

    /// <summary>Its whole file, without comments.</summary>
    public string Code => code;

    public bool IsIn(string root) => folder == root || IsBelow(root);

    public bool IsBelow(string root) => folder.StartsWith($"{root}/", StringComparison.Ordinal);

    /// <summary>Whether the other type's name can mean that type in this file.</summary>
    public bool Sees(SourceType other)
    {
        var space = other.Definition.Namespace;
        return $"{definition.Namespace}.".StartsWith($"{space}.", StringComparison.Ordinal)
            || code.Contains($"using {space};", StringComparison.Ordinal)
            || code.Contains($"@using {space}\n", StringComparison.Ordinal)
            || code.Contains($"{space.Split('.')[^1]}.{other.Definition.Name}", StringComparison.Ordinal);
    }

    public override string ToString() => $"{folder}/{definition.Name}";
}

internal sealed record Reference(SourceType From, SourceType To)
{
    public override string ToString() => $"{From} uses {To}";
}
