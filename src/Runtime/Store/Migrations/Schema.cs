using System.Reflection;
using DbUp.Engine;

namespace Masterplan.Runtime.Store.Migrations;

/// <summary>
/// The scripts that create and change the tables. An assembly with tables embeds them as <c>Migrations/DIALECT/NUMBER-name.sql</c>.
/// The numbers count across all assemblies, and the highest one is the version of the tables.
/// </summary>
internal sealed class Schema(IEnumerable<Assembly> assemblies, params IEnumerable<CodeMigration> code)
{
    private const string Folder = "Migrations/";

    private readonly List<Script> _scripts =
    [
        .. from assembly in assemblies.Distinct()
           from resource in assembly.GetManifestResourceNames()
           where resource.StartsWith(Folder, StringComparison.Ordinal)
           select Script.Of(assembly, resource),
    ];

    public int Version => _scripts.Max(script => script.Number);

    /// <summary>The scripts that lead from one version to a later one. Version 0 has no tables.</summary>
    public IEnumerable<SqlScript> Between(int from, int to, string dialect) => _scripts
        .Where(script => script.Dialect == dialect && script.Number > from && script.Number <= to)
        .Select(script => script.Read());

    public IEnumerable<CodeMigration> CodeBetween(int from, int to) =>
        code.Where(step => from > 0 && step.Number > from && step.Number <= to).OrderBy(step => step.Number);

    private sealed record Script(Assembly Assembly, string Resource, string Dialect, int Number)
    {
        public static Script Of(Assembly assembly, string resource)
        {
            var parts = resource.Split('/', '-');
            return new(assembly, resource, parts[1], int.Parse(parts[2], CultureInfo.InvariantCulture));
        }

        public SqlScript Read()
        {
            using var content = Assembly.GetManifestResourceStream(Resource)!;
            return SqlScript.FromStream(Resource, content);
        }
    }
}

/// <summary>The part of a migration that SQL cannot express. It runs after the scripts with its number, in their transaction.</summary>
public sealed record CodeMigration(int Number, Action<DbConnection> Run);
