using Masterplan.Rehearsal.Processes;
using Masterplan.Services;

namespace Masterplan.Rehearsals.Harness;

/// <summary>The stage on the real clock, with sockets.</summary>
public sealed partial class Stage
{
    /// <summary>A bootstrap at this speed lasts longer than any wait of a test. The next host asks for a higher one.</summary>
    public const string RealTime = "1";

    /// <summary>A kill at a random instant comes within this time.</summary>
    public static readonly TimeSpan KillWindow = TimeSpan.FromMilliseconds(1500);

    private static readonly TimeSpan Guard = ProgramUnderTest.Guard;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly InsideRehearsal? inside;
    private PreparedCluster? prepared;
    private string program = ProgramUnderTest.Path;

    /// <summary>A stage whose commands and rehearsal run inside this process.</summary>
    public Stage()
        : this(isInside: true)
    {
    }

    private Stage(bool isInside) => inside = isInside ? new(() => Data) : null;

    public TimeProvider Clock => TimeProvider.System;

    /// <summary>A stage whose commands and rehearsal are processes of their own.</summary>
    public static Stage OfProcesses() => new(isInside: false);

    public int FreePort() => ServerProcess.FreePort();

    /// <summary>From now on runs a copy of the program, whose files a test may damage. Returns its folder.</summary>
    public string CopyProgram()
    {
        var (from, to) = (Path.GetDirectoryName(ProgramUnderTest.Path)!, Path.Combine(root, "program"));
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories).Where(file => !file.StartsWith(Path.Combine(from, "wwwroot"), StringComparison.Ordinal)))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        program = Path.Combine(to, Path.GetFileName(program));
        return to;
    }

    /// <summary>A new small cluster called demo.</summary>
    public async Task BootstrapAsync(int masters = 1, int workers = 1)
    {
        if (inside is not null && prepared is null && !Directory.Exists(Data))
        {
            Directory.Delete(root, recursive: true);
            prepared = PreparedCluster.Take(masters, workers);
            root = prepared.Folder;
            if (prepared.IsBuilt)
            {
                await inside.PrepareAsync([]);
                return;
            }
        }

        (await RunAsync("bootstrap", "demo", "--spec", Spec(masters, workers), "--speed", Speed)).ShouldSucceed();
        if (prepared is { IsBuilt: false })
        {
            await inside!.StopAsync();
            prepared.Save();
            await inside.PrepareAsync([]);
        }
    }

    public async Task<Ended> KubectlAsync(params IEnumerable<string> arguments)
    {
        var path = (await RunAsync("kubeconfig", "demo", "--path")).ShouldSucceed().Output.Trim();
        using var running = Add(new ChildProcess("/usr/bin/kubectl", ["--kubeconfig", path, "--cache-dir", Path.Combine(root, "kubectl"), .. arguments], Surroundings()));
        return Note(await running.EndAsync());
    }

    /// <summary>Runs a script of bash where <c>./masterplan</c> is the program, as in a checkout.</summary>
    public async Task<Ended> BashAsync(string script)
    {
        var surroundings = Surroundings(new() { ["MASTERPLAN_DATA"] = Data });
        using var running = Add(new ChildProcess("/bin/bash", ["-euo", "pipefail", "-c", $"cd '{root}'; ln -sf '{program}' masterplan\n{script}"], surroundings));
        return Note(await running.EndAsync(script.Count(letter => letter == '\n') + 1));
    }

    /// <summary>SIGKILL to the rehearsal's process; the program's next command starts it again.</summary>
    public async Task KillRehearsalAsync()
    {
        using var process = System.Diagnostics.Process.GetProcessById(Rehearsal.Pid);
        process.Kill();
        await process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var running in processes)
            running.Dispose();
        if (inside is not null)
            await Task.WhenAll(processes.Select(running => running.EndAsync()));
        if (inside is null)
            await new RehearsalProcess(Data, TimeProvider.System).StopAsync();
        else
            await inside.DisposeAsync();
        owned.ForEach(one => one.Dispose());
        if (prepared is null)
            Directory.Delete(root, recursive: true);
        else
            prepared.Return();
    }

    private static SocketsHttpHandler Transport() => new();

    private Running StartMasterplan(string[] arguments, bool isRemote, Dictionary<string, string?>? more = null)
    {
        arguments = WithYes(arguments);
        if (inside is null)
            return Add(new ChildProcess(program, arguments, Surroundings(more)));
        if (isRemote)
            return Add(new InsideCommand(arguments, Surroundings(more), data: null, () => Task.CompletedTask));
        return Add(new InsideCommand(arguments, Surroundings(more), Data, () => inside.PrepareAsync(arguments)));
    }
}
