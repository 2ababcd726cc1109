using System.Diagnostics;
using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using Masterplan.Tests.Support;
using Npgsql;

namespace Masterplan.Releases;

/// <summary>What a released program stored, as tests/Released/record wrote it down.</summary>
public sealed class DataSet
{
    public const string Passphrase = "the passphrase of a data set";
    public const string Format0 = "format-0";
    public const string Format1 = "format-1";
    public const string Format3 = "format-3";
    private readonly string _folder;

    private DataSet(string folder) => _folder = folder;

    public static IEnumerable<string> Names => Directory.GetFiles(Repository.PathOf("tests/Released/Data"), "*.tar.gz")
        .Select(file => Path.GetFileName(file)[..^".tar.gz".Length]).Order(StringComparer.Ordinal);

    public string Data => PathOf("data");

    public string Keys => PathOf("keys");

    public string Export => PathOf("masterplan.export");

    public string SuspendedRun => Text("suspended-run");

    public string ApiKey => Text("api-key");

    public DateTimeOffset RecordedAt => DateTimeOffset.Parse(Text("recorded-at"), CultureInfo.InvariantCulture);

    public static DataSet Unpack(string name, string folder)
    {
        using var file = File.OpenRead(Repository.PathOf($"tests/Released/Data/{name}.tar.gz"));
        using var archive = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, Directory.CreateDirectory(folder).FullName, overwriteFiles: false);
        return new(folder);
    }

    public string PathOf(string name) => Path.Combine(_folder, name);

    /// <summary>Fills an empty database with the release's tables.</summary>
    public async Task LoadAsync(string connection)
    {
        var settings = new NpgsqlConnectionStringBuilder(connection);
        var address = $"host={settings.Host} port={settings.Port} user={settings.Username} dbname={settings.Database}";
        var start = new ProcessStartInfo("psql", ["--no-psqlrc", "--set=ON_ERROR_STOP=1", "--output=/dev/null", "--quiet", address])
        {
            ArgumentList = { "--file", PathOf("postgres.sql") },
            Environment = { ["PGPASSWORD"] = settings.Password },
            RedirectStandardError = true,
        };
        using var psql = Process.Start(start)!;
        var errors = await psql.StandardError.ReadToEndAsync();
        await psql.WaitForExitAsync();
        psql.ExitCode.ShouldBe(0, errors);
    }

    private string Text(string name) => File.ReadAllText(PathOf(name)).Trim();
}
