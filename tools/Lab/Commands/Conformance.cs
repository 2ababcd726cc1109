using System.Globalization;
using System.Text.RegularExpressions;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>One run of upstream's conformance tests on the cluster of a lab.</summary>
internal sealed partial class Conformance
{
    private static readonly string[] Programs = ["e2e.test", "ginkgo", "kubectl"];
    private readonly Artifacts _artifacts;
    private readonly LabDescription _lab;
    private readonly ConformanceOptions _options;
    private readonly TextWriter _output;
    private int _ginkgo;

    private Conformance(LabDescription lab, Artifacts artifacts, ConformanceOptions options, TextWriter output) =>
        (_lab, _artifacts, _options, _output) = (lab, artifacts, options, output);

    public LabDescription Lab => _lab;

    /// <exception cref="LabException">The lab cannot run the tests.</exception>
    public static Conformance Of(string name, LabDescription? lab, ConformanceOptions options, TextWriter output)
    {
        if (lab is null)
            throw new LabException($"No lab '{name}' is up; `./lab bootstrap {name} --artifacts FOLDER` builds it.");
        if (lab.StandIns.Count > 0)
            throw new LabException($"Lab '{name}' runs stand-ins, but the conformance tests need real Kubernetes. "
                + $"Run `./lab down {name}`, then `./lab bootstrap {name} --artifacts FOLDER`.");
        if (lab.Artifacts is null)
            throw new LabException($"Lab '{name}' has no cluster yet. Wait until `./lab bootstrap {name}` has ended.");
        var artifacts = new Artifacts(lab.Artifacts);
        var missing = Programs.Where(program => !IsExecutable($"{artifacts.Conformance}/{program}")).ToList();
        if (missing.Count > 0)
            throw new LabException($"""
                Put these programs into '{artifacts.Conformance}', and make them executable: {string.Join(", ", missing)}.
                e2e.test and ginkgo are in https://dl.k8s.io/release/{lab.Version}/kubernetes-test-linux-amd64.tar.gz
                kubectl is https://dl.k8s.io/release/{lab.Version}/bin/linux/amd64/kubectl
                """);
        return new(lab, artifacts, options, output);
    }

    /// <summary>Runs the tests, prints their results, and returns the exit code.</summary>
    /// <param name="folder">The folder for the log and the reports.</param>
    /// <param name="launcher">The command that runs a program in the lab's network.</param>
    public async Task<int> RunAsync(string folder, IReadOnlyList<string> launcher)
    {
        Directory.CreateDirectory(folder);
        await _output.WriteLineAsync($"The log and the reports go to {folder}");
        var code = await RunGinkgoAsync(folder, launcher);
        var report = ConformanceReport.Read($"{folder}/report.json");
        await _output.WriteLineAsync($"\nThe log and the reports are in {folder}");
        if (code != 0 && report is { Failed.Count: 0, SuiteFailures.Count: 0 })
            await _output.WriteLineAsync($"ginkgo ended with code {code}. Read {folder}/e2e.log.");
        foreach (var line in report.Summary(_artifacts.Lacking))
            await _output.WriteLineAsync(line);
        return code == 0 && report.IsSuccess ? 0 : 1;
    }

    /// <summary>After the first call, the tests clean up and report. After the second, they only report. The third ends them.</summary>
    /// <returns>False if they have not started.</returns>
    public async Task<bool> InterruptAsync() => _ginkgo > 0 && await Tool.TryAsync("kill", "-TERM", "--", $"-{_ginkgo}") is { Code: 0 };

    private static bool IsExecutable(string file) => File.Exists(file) && File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute);

    private async Task<int> RunGinkgoAsync(string folder, IReadOnlyList<string> launcher)
    {
        // ginkgo passes no signal on to its processes. In a session of their own, they get each of ours exactly once.
        using var ginkgo = Tool.Start("setsid", ["/bin/sh", "-c", "exec \"$@\" 2>&1", "sh", .. launcher, .. Command(folder)]);
        _ginkgo = ginkgo.Id;
        await using var log = new StreamWriter($"{folder}/e2e.log") { AutoFlush = true };
        var progress = new Progress(isParallel: _options.Parallel > 1);
        while (await ginkgo.StandardOutput.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync(line);
            if (progress.After(line) is { } news)
                await _output.WriteLineAsync(news);
        }

        await ginkgo.WaitForExitAsync();
        _ginkgo = 0;
        return ginkgo.ExitCode;
    }

    // ginkgo runs [Serial] tests last and alone. Each [Disruptive] conformance test is [Serial] too.
    // It joins several values of --focus with "or", so a label selects the conformance tests.
    private string[] Command(string folder) =>
    [
        $"{_artifacts.Conformance}/ginkgo", $"--procs={_options.Parallel}", "--label-filter=Conformance", .. _options.Filters,
        "--timeout=24h", "-v", "--no-color", "--silence-skips",
        $"--output-dir={folder}", "--json-report=report.json", "--junit-report=junit.xml",
        $"{_artifacts.Conformance}/e2e.test", "--",
        "--provider=skeleton", $"--kubeconfig={_lab.Kubeconfig}", $"--kubectl-path={_artifacts.Conformance}/kubectl",
        $"--non-blocking-taints={string.Join(',', _lab.Taints)}", $"--dns-domain={_lab.Domain}", $"--e2e-output-dir={folder}",
        .. _options.Others,
    ];

    /// <summary>Finds the ends of tests in the output of <c>ginkgo -v</c>.</summary>
    /// <param name="isParallel">Then the name of a test follows its result. Otherwise, it precedes the test's output.</param>
    private sealed partial class Progress(bool isParallel)
    {
        private string _name = "";
        private string? _result;
        private int _ended;
        private string _total = "?";

        public string? After(string line)
        {
            if (Plan().Match(line) is { Success: true } plan)
            {
                _total = plan.Groups["total"].Value;
                return $"Running {_total} tests";
            }

            if (Result().Match(line) is { Success: true } result)
            {
                var state = result.Groups["state"].Success ? result.Groups["state"].Value : "passed";
                _result = $"{state} {result.Groups["seconds"].Value} s";
                return isParallel ? null : Ended();
            }

            if (Name().Match(line) is not { Success: true } name)
                return null;
            _name = name.Value.Replace("[It] ", "", StringComparison.Ordinal);
            return _result is null ? null : Ended();
        }

        private string Ended()
        {
            var news = $"{++_ended}/{_total} {_result}  {_name}";
            _result = null;
            return news;
        }

        [GeneratedRegex(@"^Will run (?<total>\d+) of \d+ specs")]
        private static partial Regex Plan();

        [GeneratedRegex(@"^[•S] (\[(?<state>[A-Z]+)\] )?\[(?<seconds>\d+)\.\d+ seconds\]")]
        private static partial Regex Result();

        [GeneratedRegex(@"^(\[|TOP-LEVEL ).*\[Conformance\]")]
        private static partial Regex Name();
    }
}

/// <summary>The arguments of <c>./lab conformance</c> after the lab's name.</summary>
internal sealed record ConformanceOptions
{
    public int Parallel { get; init; } = 8;

    /// <summary>Arguments for ginkgo.</summary>
    public IReadOnlyList<string> Filters { get; init; } = [];

    /// <summary>Arguments for e2e.test.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    /// <exception cref="LabException">An argument is wrong.</exception>
    public static ConformanceOptions Parse(string[] arguments) => new ConformanceOptions().With(arguments);

    private ConformanceOptions With(string[] arguments) => arguments switch
    {
        [] => this,
        ["--", .. var others] => this with { Others = others },
        ["--parallel", var number, .. var rest] => (this with { Parallel = Count(number) }).With(rest),
        [("--focus" or "--skip") and var name, var regex, .. var rest] =>
            (this with { Filters = [.. Filters, $"{name}={regex}"] }).With(rest),
        [("--parallel" or "--focus" or "--skip") and var name] => throw new LabException($"'{name}' needs a value."),
        [var unknown, ..] => throw new LabException(
            $"'{unknown}' is unknown. The options are --parallel N, --focus REGEX and --skip REGEX. Arguments for e2e.test follow --."),
    };

    private static int Count(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= 64
        ? count
        : throw new LabException($"--parallel takes a number from 1 to 64, not '{text}'.");
}
