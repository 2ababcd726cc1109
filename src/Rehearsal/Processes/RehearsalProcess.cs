using System.Globalization;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Formats;

namespace Masterplan.Rehearsal.Processes;

/// <summary>Controls the rehearsal of a data folder. Its process outlives the program that starts it.</summary>
internal sealed class RehearsalProcess(string dataFolder, TimeProvider clock)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(25);
    private readonly StateFolder _folder = new(new RehearsalOptions { DataFolder = Path.GetFullPath(dataFolder) }.Folder);

    /// <summary>Restarts a rehearsal that does not answer, or that has another speed or build. Its state stays.</summary>
    public async Task<RehearsalDescription> StartAsync(RehearsalStart start, CancellationToken cancellationToken = default)
    {
        _ = new FaultPlan(start.Faults ?? [], 0);
        StateFormat.RefuseNewer(_folder);
        await using var turn = await FileLock.TakeAsync(_folder.StartLock, clock, cancellationToken);
        var before = DescriptionFile.Read(_folder.Description);
        if (before is not null && ServingProcess.IsAlive(before))
        {
            var isAsked = before.Build == RehearsalDescription.ThisBuild && (start.Speed is null || start.Speed == before.Speed);
            if (isAsked && await AskAsync(before, cancellationToken) is not null)
                return await AdaptAsync(before, start, cancellationToken);
            await ServingProcess.EndAsync(before, clock, cancellationToken);
        }

        return await LaunchAsync(start, before, cancellationToken);
    }

    /// <summary>
    /// Null if no rehearsal runs.
    /// One of another build is restarted, because it may not know this build's tests.
    /// </summary>
    public async Task<RehearsalDescription?> FindAsync(CancellationToken cancellationToken = default)
    {
        if (await StatusAsync(cancellationToken) is null || Describe() is not { } running)
            return null;

        return running.Build == RehearsalDescription.ThisBuild
            ? running
            : await StartAsync(new(), cancellationToken);
    }

    public async Task<RehearsalStatus?> StatusAsync(CancellationToken cancellationToken = default) =>
        Describe() is { } description ? await AskAsync(description, cancellationToken) : null;

    public RehearsalDescription? Describe() => DescriptionFile.Read(_folder.Description);

    public async Task<bool> StopAsync(CancellationToken cancellationToken = default)
    {
        await using var turn = await FileLock.TakeAsync(_folder.StartLock, clock, cancellationToken);
        return Describe() is { } description && await ServingProcess.EndAsync(description, clock, cancellationToken);
    }

    public static async Task SwitchFaultsAsync(
        RehearsalDescription description, FaultSwitch faults, CancellationToken cancellationToken = default)
    {
        using var http = ClientOf(description);
        using var response = await http.PostAsJsonAsync("rehearsal/faults", faults, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    public static async Task<IReadOnlyList<string>> UpdateOperatingSystemAsync(
        RehearsalDescription description, CancellationToken cancellationToken = default)
    {
        using var http = ClientOf(description);
        using var response = await http.PostAsync("rehearsal/os-update", null, cancellationToken);
        response.EnsureSuccessStatusCode();
        return await response.Content.ReadFromJsonAsync<string[]>(cancellationToken) ?? [];
    }

    private async Task<RehearsalDescription> AdaptAsync(
        RehearsalDescription running, RehearsalStart start, CancellationToken cancellationToken)
    {
        var (faults, seed) = (start.Faults ?? running.Faults, start.Seed ?? running.Seed);
        if (faults.ToHashSet().SetEquals(running.Faults) && seed == running.Seed)
            return running;
        await SwitchFaultsAsync(running, new(faults, seed), cancellationToken);
        return Describe()!;
    }

    private async Task<RehearsalDescription> LaunchAsync(
        RehearsalStart start, RehearsalDescription? before, CancellationToken cancellationToken)
    {
        var speed = start.Speed ?? before?.Speed ?? RehearsalOptions.DefaultSpeed;
        List<string> arguments =
        [
            "--data", Path.GetFullPath(dataFolder),
            "--speed", speed.ToString(CultureInfo.InvariantCulture),
            "--seed", (start.Seed ?? before?.Seed ?? 1).ToString(CultureInfo.InvariantCulture),
        ];
        var faults = start.Faults ?? before?.Faults ?? [];
        if (faults.Count > 0)
            arguments.AddRange(["--faults", string.Join(',', faults)]);
        using var process = ServingProcess.Launch(_folder, start.Command ?? ServingProcess.OwnCommand(), arguments);
        var started = clock.GetTimestamp();
        while (clock.GetElapsedTime(started) < StartTimeout)
        {
            if (Describe() is { } description && description.Pid != before?.Pid
                && await AskAsync(description, cancellationToken) is not null)
                return description;
            if (process.HasExited)
                throw new InvalidOperationException(
                    $"The rehearsal ended with "
                        + $"code {process.ExitCode} before it answered. The end of '{_folder.Log}':\n{ServingProcess.LogTail(_folder)}");
            await Task.Delay(Patience, clock, cancellationToken);
        }

        throw new TimeoutException($"The rehearsal did not answer within {StartTimeout}. Read '{_folder.Log}'.");
    }

    private static HttpClient ClientOf(RehearsalDescription description) =>
        new(Surroundings.Current.Transport(new SocketsHttpHandler())) { BaseAddress = description.BaseAddress };

    private static async Task<RehearsalStatus?> AskAsync(RehearsalDescription description, CancellationToken cancellationToken)
    {
        using var http = ClientOf(description);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(10), Surroundings.Current.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        http.Timeout = Timeout.InfiniteTimeSpan;
        try
        {
            var status = await http.GetFromJsonAsync<RehearsalStatus>("rehearsal/status", either.Token);
            return status?.Pid == description.Pid ? status : null;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}

/// <summary>Only the owner can read the file. It is replaced atomically.</summary>
internal static class DescriptionFile
{
    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { WriteIndented = true, IgnoreReadOnlyProperties = true };

    internal static RehearsalDescription? Read(string path)
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize<RehearsalDescription>(File.ReadAllBytes(path), Options) : null;
        }
        catch (JsonException e)
        {
            throw new InvalidOperationException($"'{path}' is not readable: {e.Message} Delete its folder to begin a new rehearsal.", e);
        }
    }

    internal static void Write(string path, RehearsalDescription description)
    {
        var next = $"{path}.next";
        File.Delete(next);
        using (var file = new LineFile(next))
            file.Append(JsonSerializer.SerializeToUtf8Bytes(description, Options));
        File.Move(next, path, overwrite: true);
    }
}

internal static class FileLock
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(25);

    internal static async Task<FileStream> TakeAsync(string path, TimeProvider clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException) when (File.Exists(path))
            {
                await Task.Delay(Patience, clock, cancellationToken);
            }
        }
    }
}
