using System.Text.Encodings.Web;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Selftest;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Commands;

/// <summary>The file of a self-test's report. Without a name, it is called after the cluster.</summary>
internal sealed class ReportFile(FileInfo? named)
{
    private const int LargestReport = 16 << 20;

    private static readonly JsonSerializerOptions Readable = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Throws unless the report could be written now. It changes no file.</summary>
    public void Check()
    {
        var path = named?.FullName ?? Path.GetFullPath($"selftest-{Path.GetRandomFileName()}");
        try
        {
            if (named is { Exists: true, Length: > 0 })
                CheckReplaceable(named);
            else
                TryWriting(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var place = named is null ? $"into '{Path.GetDirectoryName(path)}'" : $"to '{path}'";
            throw Refusal($"The report cannot be written {place}: {exception.Message} Name another file.");
        }
    }

    /// <summary>Returns the path.</summary>
    public async Task<string> WriteAsync(SelftestReport report)
    {
        var path = named?.FullName ?? Path.GetFullPath($"{report.Cluster}.json");
        try
        {
            await File.WriteAllTextAsync(path, JsonSerializer.Serialize(report, Readable) + "\n");
            return path;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var remedy = "Repeat the command with another --report, which writes this report and tests nothing.";
            var message = $"The self-test has ended, but '{path}' cannot be written: {exception.Message}";
            throw new CommandException($"{message} {remedy}", ExitCodes.Failed);
        }
    }

    private static ConfigurationException Refusal(string problem) => new("The option --report", "", problem);

    /// <summary>A script may name the same file each time, so an earlier report is replaced. No other file is.</summary>
    private static void CheckReplaceable(FileInfo file)
    {
        using var stream = file.Open(FileMode.Open, FileAccess.ReadWrite);
        using var reader = new StreamReader(stream);
        var content = file.Length > LargestReport ? null : References.Parse(reader.ReadToEnd());
        if (content?["stages"] is null || content["unexpectedAnswers"] is null)
            throw Refusal($"'{file.FullName}' exists, and is no report of a self-test. Name another file.");
    }

    /// <summary>A full disk still creates an empty file.</summary>
    private static void TryWriting(string path)
    {
        var isNew = !File.Exists(path);
        var options = isNew ? FileOptions.DeleteOnClose : FileOptions.None;
        using (var stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, 0, options))
            stream.Write("\n"u8);
        if (!isNew)
            File.WriteAllBytes(path, []);
    }
}
