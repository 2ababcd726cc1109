using System.Diagnostics;
using Masterplan.Activities.Tests;

namespace Masterplan.Host.Tests;

/// <summary>The script from which <c>./test</c> gets its counts.</summary>
public sealed class CountResultsTests
{
    private const string Passing = """<assemblies><assembly passed="3" failed="0" errors="0" skipped="1" /></assemblies>""";
    private const string Failing = """<assemblies><assembly passed="3" failed="2" errors="1" skipped="0" /></assemblies>""";

    [Theory]
    [InlineData(Passing, 0, "3 0 1")]
    [InlineData(Failing, 1, "3 3 0")]
    [InlineData(Failing, 0, "3 3 0")]
    [InlineData(Passing, 1, "3 1 1")]
    [InlineData(Passing, 134, "3 1 1")]
    [InlineData(Failing, 124, "3 4 0")]
    [InlineData(null, 0, "0 1 0")]
    [InlineData("", 0, "0 1 0")]
    [InlineData("""<assemblies><assembly passed="3" failed="0" errors="0" skipped="0">""", 0, "0 1 0")]
    [InlineData("""<assemblies><assembly passed="many" /></assemblies>""", 0, "0 1 0")]
    [InlineData("<assemblies />", 0, "0 1 0")]
    public async Task A_crash_or_an_unusable_result_file_counts_as_a_failure(string? results, int exitCode, string counts)
    {
        var token = TestContext.Current.CancellationToken;
        var file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        if (results is not null)
            await File.WriteAllTextAsync(file, results, token);

        using var script = Process.Start(new ProcessStartInfo(Repository.PathOf("tests", "count-results"), [file, $"{exitCode}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var printed = await script.StandardOutput.ReadToEndAsync(token);
        File.Delete(file);

        printed.Trim().ShouldBe(counts);
    }
}
