using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

/// <summary>Prints a cluster's spec, and reads the spec files of other commands.</summary>
internal static class SpecCommand
{
    private static readonly Option<bool> Resolved =
        CommonOptions.Of<bool>("--resolved", null, "Print every field, with the defaults that the cluster got.");

    private static readonly Option<bool> History = CommonOptions.Of<bool>("--history", null, "List the revisions, newest first.");

    private static readonly Option<int?> Revision = CommonOptions.Of<int?>("--revision", "N", "Take this revision, not the current one.");

    private static readonly Option<int?> Diff = CommonOptions.Of<int?>("--diff", "N", "List the changes since this revision.");

    public static Option<FileInfo?> File { get; } = InputOption.Option<FileInfo?>(BootstrapOperation.Spec);

    public static Option<bool> AdoptDefaults { get; } = InputOption.Option<bool>(BootstrapOperation.AdoptDefaults);

    public static Option<bool> StartEmpty { get; } = InputOption.Option<bool>(BootstrapOperation.StartEmpty);

    public static Command Create() => CommonOptions.Create("spec", "Print a cluster's spec, ready to apply again, or its history.",
        CommonOptions.Cluster, Resolved, History, Revision, Diff, CommonOptions.Server).Asking(PrintAsync);

    public static string ReadFile(ParseResult parsed) => parsed.GetValue(File) is { } file ? ReadFile(file) : "";

    public static string ReadFile(FileInfo file)
    {
        var text = ReadText(file);
        if (SpecText.IsBlank(text))
            Console.Error.WriteLine($"masterplan: {SourceOf(file)} is empty, so the stored spec is used. A new cluster gets the defaults.");
        return text;
    }

    public static string ReadText(FileInfo file, string option = "--spec")
    {
        if (file.ToString() == "-")
            return Read(Console.OpenStandardInput, SourceOf(file), option);
        if (!file.Exists)
            throw new ConfigurationException($"The option {option}", "", $"There is no file {SourceOf(file)}.");
        return Read(file.OpenRead, SourceOf(file), option);
    }

    private static string SourceOf(FileInfo file) => file.ToString() == "-" ? "Standard input" : $"'{file.FullName}'";

    private static string Read(Func<Stream> open, string source, string option)
    {
        try
        {
            using var stream = open();
            return UserInput.Document(stream);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"The option {option}", "", $"{source} cannot be read: {exception.Message}");
        }
    }

    /// <summary>Refuses a bad spec before a rehearsal starts. Only the host can judge that of an existing cluster.</summary>
    public static async Task<string> ReadFileAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var (spec, name) = (ReadFile(parsed), parsed.GetValue(CommonOptions.Cluster)!);
        try
        {
            ClusterSpecReader.Read(spec, name);
        }
        catch (ConfigurationException) when (MayHaveClusters(parsed))
        {
            await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
            var clusters = await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", cancellationToken);
            if (clusters.All(cluster => cluster.Name != name))
                throw;
            // Unlike a plan, the list of artifacts checks a spec without a cloud.
            await host.PostAsync(parsed.ClusterPath("/artifacts"), new PlanRequest(spec), cancellationToken);
        }

        return spec;
    }

    /// <summary>Bad input must not create a database.</summary>
    private static bool MayHaveClusters(ParseResult parsed)
    {
        var folder = DataFolder.Choose(parsed.GetValue(CommonOptions.Data));
        return parsed.ServerAddress() is not null || Settings.Read("MASTERPLAN_POSTGRES") is not null
            || (Directory.Exists(folder) && Directory.EnumerateFiles(folder).Any());
    }

    private static Task PrintAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var (revision, since, resolved) = (parsed.GetValue(Revision), parsed.GetValue(Diff), parsed.GetValue(Resolved));
        if (parsed.GetValue(History) && (revision is not null || since is not null || resolved))
            throw new CommandException("--history lists all revisions, and goes with no other option of this command.", ExitCodes.BadInput);

        if (parsed.GetValue(History))
            return PrintHistoryAsync(host, parsed, cancellationToken);
        if (since is not null)
            return PrintChangesAsync(host, parsed, $"?from={since}&to={revision}", cancellationToken);

        var query = revision is null ? "" : $"&revision={revision}";
        return PrintTextAsync(host, parsed, $"?resolved={(resolved ? "true" : "false")}{query}", cancellationToken);
    }

    private static async Task PrintHistoryAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var revisions = await host.GetAsync<IReadOnlyList<RevisionLine>>(parsed.ClusterPath("/spec/revisions"), cancellationToken);
        parsed.Print(revisions, () => Output.PrintTable(["REVISION", "TIME", "AUTHOR", "RUN", "CHANGES"], revisions.Select(RowOf)));
    }

    private static string[] RowOf(RevisionLine revision)
    {
        var changes = revision.Changes switch
        {
            [] => revision.Number == 1 ? "the first spec" : "only the text",
            [var only] => $"{only}",
            [var first, ..] => $"{first}, and {revision.Changes.Count - 1} more",
        };
        var time = $"{revision.At?.UtcDateTime:yyyy-MM-dd HH:mm:ss}";
        return [$"{revision.Number}", time, revision.Author ?? "", revision.Run ?? "", changes];
    }

    private static async Task PrintChangesAsync(HostClient host, ParseResult parsed, string query, CancellationToken cancellationToken)
    {
        var changes = await host.GetAsync<IReadOnlyList<FieldChange>>(parsed.ClusterPath($"/spec/diff{query}"), cancellationToken);
        var lines = changes.Select(change => Printable.Line($"{change}")).DefaultIfEmpty("No field differs.");
        parsed.Print(changes, () => Console.WriteLine(string.Join('\n', lines)));
    }

    private static async Task PrintTextAsync(HostClient host, ParseResult parsed, string query, CancellationToken cancellationToken)
    {
        var spec = await host.TextAsync(parsed.ClusterPath($"/spec{query}"), cancellationToken);
        // More line ends than the text has would lengthen a block of text at its end.
        var text = spec.EndsWith('\n') ? spec[..^1] : spec;
        parsed.Print(new PrintedSpec(parsed.GetValue(CommonOptions.Cluster)!, spec), text);
    }
}

internal sealed record PrintedSpec(string Cluster, string Spec);
