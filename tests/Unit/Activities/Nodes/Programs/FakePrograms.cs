using Masterplan.Activities.Nodes.Connections;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Nodes.Programs;

/// <summary>A folder that is the whole PATH of a script. It has the named programs of this machine, and those that a test writes.</summary>
internal sealed class FakePrograms : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("programs").FullName;

    public FakePrograms(params IEnumerable<string> real)
    {
        var places = Environment.GetEnvironmentVariable("PATH")!.Split(':');
        foreach (var program in real.Union(["bash"]))
            File.CreateSymbolicLink($"{_folder}/{program}", places.Select(place => $"{place}/{program}").First(File.Exists));
    }

    public IEnumerable<string> Leftovers => Directory.GetFileSystemEntries(_folder, "masterplan-*");

    /// <summary>Null removes the program.</summary>
    public void Write(string program, string? script)
    {
        var path = $"{_folder}/{program}";
        File.Delete(path);
        if (script is null)
            return;

        // A file that this process has open for writing cannot be executed, and other tests fork at any time.
        File.WriteAllText($"{path}.fake", script);
        File.CreateSymbolicLink(path, Repository.PathOf("tests", "Unit", "Activities", "Nodes", "Programs", "fake-program"));
    }

    public async Task<CommandResult> RunAsync(NodeCommand command)
    {
        string[] arguments = ["-i", $"PATH={_folder}", $"TMPDIR={_folder}", .. command.Argv];
        var result = await Tool.RunAsync("env", arguments, command.StandardInput ?? "");
        return new(result.ExitCode, result.Output, "");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
