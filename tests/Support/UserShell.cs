using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Masterplan.Tests.Support;

/// <summary>The shell of a user who is not root, in a home folder with spaces. It inherits only the location of .NET.</summary>
public sealed class UserShell : IDisposable
{
    private const string SmallSpec = "{ masters: { count: 1 }, workers: { count: 1 } }";
    private const string Nobody = "65534";

    /// <summary>Long enough for a release on a busy machine.</summary>
    public static readonly TimeSpan Guard = TimeSpan.FromMinutes(20);

    public UserShell()
    {
        // Root's temporary folder may be closed to the user.
        Home = Directory.CreateDirectory($"/tmp/masterplan user {Guid.NewGuid().ToString("n")[..8]}").FullName;
        Variables = new(StringComparer.Ordinal)
        {
            ["HOME"] = Home,
            ["PATH"] = $"{Home}/bin:/usr/bin:/bin",
            ["DOTNET_ROOT"] = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../..")),
        };
        Directory.CreateDirectory($"{Home}/bin");
        File.WriteAllText($"{Home}/small.yaml", SmallSpec);
        if (Environment.IsPrivilegedProcess)
            Process.Start("chown", ["-R", $"{Nobody}:{Nobody}", Home]).WaitForExit();
    }

    public string Home { get; }

    public Dictionary<string, string> Variables { get; }

    /// <summary>Runs a script with the rights and the environment of the tests, which can read the repository.</summary>
    public static async Task<string> AdministerAsync(string script, params string[] arguments) =>
        Succeeded(script, await EndAsync(new("/bin/bash", ["-euo", "pipefail", "-c", script, "bash", .. arguments])));

    /// <summary>The command in the line that begins with "Next:".</summary>
    public static string NextOf(string output) =>
        output.Split('\n').Single(line => line.StartsWith("Next: ", StringComparison.Ordinal))[6..];

    /// <summary>Runs a script that must succeed. Returns its output.</summary>
    public async Task<string> RunAsync(string script) => Succeeded(script, await TryAsync(script));

    public Task<(int Code, string Output, string Errors)> TryAsync(string script) => EndAsync(AsUser(script));

    /// <summary>Starts a program that keeps running.</summary>
    public Process Start(string command) => Start(AsUser($"exec {command}"));

    public void Dispose()
    {
        Process.Start("chmod", ["-R", "u+w", Home]).WaitForExit();
        Directory.Delete(Home, recursive: true);
    }

    private ProcessStartInfo AsUser(string script)
    {
        string[] bash = ["/bin/bash", "--norc", "-euo", "pipefail", "-c", script];
        var start = Environment.IsPrivilegedProcess
            ? new ProcessStartInfo("/usr/bin/setpriv", ["--reuid", Nobody, "--regid", Nobody, "--clear-groups", .. bash])
            : new ProcessStartInfo(bash[0], bash[1..]);
        start.WorkingDirectory = Home;
        start.Environment.Clear();
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
        return start;
    }

    private static Process Start(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        var process = Process.Start(start)!;
        process.StandardInput.Close();
        return process;
    }

    private static async Task<(int Code, string Output, string Errors)> EndAsync(ProcessStartInfo start)
    {
        using var process = Start(start);
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        try
        {
            await Task.WhenAll(output, errors, process.WaitForExitAsync()).WaitAsync(Guard);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }

        return (process.ExitCode, await output, await errors);
    }

    private static string Succeeded(string script, (int Code, string Output, string Errors) ended)
    {
        ended.Code.ShouldBe(0, $"{script}\n{ended.Output}\n{ended.Errors}");
        return ended.Output;
    }
}
