using System.Reflection;
using System.Text.RegularExpressions;
using PublicApiGenerator;

namespace Masterplan.Host.Tests.Surface;

/// <summary>The public API of a package, with one line for each type, base type and member.</summary>
internal static partial class PackageSurface
{
    private const int Indent = 4;

    public static IEnumerable<string> Lines(Assembly package)
    {
        var api = ApiOf(package);
        var owners = new List<string>();
        foreach (var line in Attribute().Replace(api, "").Split('\n').Where(line => line.Trim() is not ("" or "{" or "}")))
        {
            var (text, depth) = (line.Trim(), line.TakeWhile(letter => letter == ' ').Count() / Indent);
            owners.RemoveRange(Math.Min(depth, owners.Count), Math.Max(0, owners.Count - depth));
            var declared = Declaration().Match(text);
            if (declared.Success)
                owners.Add(declared.Groups["name"].Value);
            var owner = $"api {string.Join('.', owners)}";
            if (!declared.Success)
                yield return $"{owner}: {Constant().Replace(text, "")}";
            else if (depth > 0)
                foreach (var fact in declared.Groups["base"].Captures.Select(type => $"is {type}").Prepend(declared.Groups["kind"].Value))
                    yield return $"{owner}: {fact}";
        }
    }

    /// <summary>A type that gets a new base class still is all that this class is, and has the members that it overrides.</summary>
    public static IEnumerable<string> Inherited(IReadOnlyList<string> lines)
    {
        var bases = lines.Select(line => line.Split(": is ")).Where(parts => parts.Length == 2).ToList();
        var ofBases =
            from type in bases
            join parent in bases on $"api {type[1]}" equals parent[0]
            select $"{type[0]}: is {parent[1]}";
        return ofBases.Concat(lines.Select(line => line.Replace(": public override ", ": public ")));
    }

    /// <summary>Reads a copy, because the generator fails if the symbols beside an assembly are those of another build.</summary>
    private static string ApiOf(Assembly package)
    {
        using var folder = new TemporaryFolder();
        var copy = Path.Combine(folder.Path, Path.GetFileName(package.Location));
        File.Copy(package.Location, copy);
        return Assembly.LoadFile(copy).GeneratePublicApi(new() { IncludeAssemblyAttributes = false, TreatRecordsAsClasses = false });
    }

    /// <summary>Descriptions may be reworded. Long ones span several lines.</summary>
    [GeneratedRegex(@"^ *\[(?s:.*?)\]\r?\n", RegexOptions.Multiline)]
    private static partial Regex Attribute();

    /// <summary>Default versions are constants, and change with releases.</summary>
    [GeneratedRegex("(?<=^public const .*) = .*")]
    private static partial Regex Constant();

    [GeneratedRegex("""
        ^ (?<kind> namespace | (public|protected) [a-z\ ]*? \ (class|record|struct|interface|enum)(\ struct)? )
        \ (?<name> [\w.]+ (<[^>]*>)? ) (\ :\ ((?<base> [\w.]+ (<.*?>+)? ) (,\ )? )+ )? (\ \{\ \})? $
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Declaration();
}
