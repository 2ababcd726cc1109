using System.Formats.Tar;
using System.Text.Json;
using Masterplan.Lab.Commands;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Tests.Commands;

/// <summary>A script plays ginkgo, so these tests need no cluster.</summary>
public sealed class ConformanceTests : IDisposable
{
    private const string Agnhost = "registry.k8s.io/e2e-test-images/agnhost:2.63.0";
    private const string Nautilus = "registry.k8s.io/e2e-test-images/nautilus:1.8";
    private readonly string _folder = Directory.CreateTempSubdirectory("masterplan-conformance-").FullName;
    private readonly StringWriter _output = new();

    private LabDescription Lab => new("demo", 1, "none")
    {
        Artifacts = _folder, Version = "v1.36.2", Kubeconfig = "/lab/kubeconfig", Domain = "lab.local", Taints = ["master", "gpu"],
    };

    private string Results => $"{_folder}/results";

    private string[] Printed => _output.ToString().TrimEnd().Split('\n');

    [Fact]
    public async Task Only_conformance_tests_are_counted_and_failed_ones_name_the_images_that_the_folder_lacks()
    {
        Archive(Agnhost);
        var events = $"""
            Failed: Failed to pull image "{Agnhost}": no such host
            Waiting: "Back-off pulling image \"{Nautilus}\": ErrImagePull"
            """;
        Ginkgo("exit 1",
            Spec("passed"), Spec("skipped"), Spec("pending"), Spec("interrupted"),
            Spec("failed", "scales [Conformance]", events), Spec("timedout", "hangs [Conformance]"), Spec("panicked", "ends [Conformance]"),
            Spec("passed", "other [NodeConformance]"), Spec("skipped", "other"), Spec("passed", "", type: "SynchronizedBeforeSuite"));

        (await RunAsync()).ShouldBe(1);
        Printed[^6..].ShouldBe(
        [
            $"The log and the reports are in {Results}",
            "failed: [sig-node] Pods ends [Conformance]",
            "failed: [sig-node] Pods hangs [Conformance]",
            "failed: [sig-node] Pods scales [Conformance]",
            $"    the artifacts folder lacks {Nautilus}",
            "1 passed, 3 failed, 3 not run",
        ]);
    }

    [Theory]
    [InlineData("passed", 0, 0, "1 passed, 0 failed, 1 not run")]
    [InlineData("passed", 1, 1, "1 passed, 0 failed, 1 not run")]
    [InlineData("skipped", 0, 1, "0 passed, 0 failed, 2 not run")]
    [InlineData("failed", 0, 1, "0 passed, 1 failed, 1 not run")]
    public async Task Success_needs_a_passed_test_and_no_failure(string state, int ofGinkgo, int code, string counts)
    {
        Ginkgo($"exit {ofGinkgo}", Spec(state), Spec("skipped"));
        (await RunAsync()).ShouldBe(code);
        Printed[^1].ShouldBe(counts);
    }

    [Fact]
    public async Task Failure_before_the_first_test_is_shown()
    {
        Ginkgo("exit 1", Spec("failed", "", type: "SynchronizedBeforeSuite"));
        (await RunAsync()).ShouldBe(1);
        Printed[^2..].ShouldBe(["SynchronizedBeforeSuite failed: It went wrong.", "0 passed, 0 failed, 0 not run"]);
    }

    [Theory]
    [InlineData("rm \"$results/report.json\"")]
    [InlineData("truncate -s 20 \"$results/report.json\"")]
    public async Task Missing_or_cut_report_is_no_success(string script)
    {
        Ginkgo($"echo 'no such flag' >&2; {script}", Spec("passed"));
        (await RunAsync()).ShouldBe(1);
        Printed[^2].ShouldContain("no complete report");
        File.ReadAllText($"{Results}/e2e.log").ShouldBe("no such flag\n");
    }

    [Fact]
    public async Task Options_narrow_the_conformance_tests_and_the_cluster_decides_the_rest()
    {
        Ginkgo("printf '%s\\n' \"$@\"", Spec("passed"));
        await RunAsync("--focus", @"\[sig-network\] DNS", "--parallel", "3", "--skip", "Slow", "--", "--delete-namespace=false");
        var arguments = File.ReadAllLines($"{Results}/e2e.log");
        arguments[..4].ShouldBe(["--procs=3", "--label-filter=Conformance", @"--focus=\[sig-network\] DNS", "--skip=Slow"]);
        arguments.SkipWhile(argument => argument != "--").ShouldBe(
        [
            "--", "--provider=skeleton", "--kubeconfig=/lab/kubeconfig", $"--kubectl-path={_folder}/conformance/kubectl",
            "--non-blocking-taints=master,gpu", "--dns-domain=lab.local", $"--e2e-output-dir={Results}", "--delete-namespace=false",
        ]);
    }

    [Theory]
    [InlineData("8", """
        • [4.120 seconds]
        [sig-node] Pods start [Conformance] [sig-node, Conformance]
          Timeline >>
        • [FAILED] [301.500 seconds]
        [sig-node] Pods [It] stop [Conformance] [sig-node, Conformance]
        """)]
    [InlineData("1", """
        [sig-node] Pods start [Conformance] [sig-node, Conformance]
          STEP: Creating a pod
        • [4.120 seconds]
        [sig-node] Pods stop [Conformance] [sig-node, Conformance]
        • [FAILED] [301.500 seconds]
        [sig-node] Pods [It] stop [Conformance] [sig-node, Conformance]
        """)]
    public async Task Each_finished_test_is_one_line(string parallel, string console)
    {
        Ginkgo($"cat <<'END'\nWill run 2 of 7000 specs\n{console}\n  [FAIL] [sig-node] Pods [It] stop [Conformance]\nEND", Spec("passed"));
        await RunAsync("--parallel", parallel);
        Printed[1..5].ShouldBe(
        [
            "Running 2 tests", "1/2 passed 4 s  [sig-node] Pods start [Conformance]", "2/2 FAILED 301 s  [sig-node] Pods stop [Conformance]", "",
        ]);
    }

    [Fact]
    public async Task Interruption_reaches_the_processes_of_ginkgo_and_the_counts_are_printed()
    {
        // Like ginkgo, the script ignores the signal and waits for its child.
        Ginkgo("trap : TERM; sh -c 'touch \"$0/started\"; exec tail -f /dev/null' \"$results\"", Spec("passed"), Spec("interrupted"));
        var conformance = Conformance.Of("demo", Lab, new(), _output);
        (await conformance.InterruptAsync()).ShouldBeFalse();
        var running = conformance.RunAsync(Results, []);
        await LabCluster.UntilAsync("the tests run", () => Task.FromResult(File.Exists($"{Results}/started")));

        (await conformance.InterruptAsync()).ShouldBeTrue();
        (await running).ShouldBe(1);
        Printed[^1].ShouldBe("1 passed, 0 failed, 1 not run");
    }

    [Fact]
    public void Lab_that_cannot_run_the_tests_is_refused_with_the_remedy()
    {
        Refusal(null).ShouldBe("No lab 'demo' is up; `./lab bootstrap demo --artifacts FOLDER` builds it.");
        Refusal(Lab with { Artifacts = null, StandIns = ["kubelet"] }).ShouldContain("runs stand-ins");
        Refusal(new("demo", 1, "none")).ShouldContain("has no cluster yet");
        Refusal(Lab).ShouldStartWith($"Put these programs into '{_folder}/conformance', and make them executable: e2e.test, ginkgo, kubectl.");
        Refusal(Lab).ShouldContain("https://dl.k8s.io/release/v1.36.2/kubernetes-test-linux-amd64.tar.gz");

        Ginkgo("");
        File.SetUnixFileMode($"{_folder}/conformance/kubectl", UnixFileMode.UserRead);
        Refusal(Lab).ShouldContain("executable: kubectl.");
    }

    [Theory]
    [InlineData("--parallel 0", "from 1 to 64, not '0'")]
    [InlineData("--parallel many", "from 1 to 64, not 'many'")]
    [InlineData("--skip Slow --focus", "'--focus' needs a value")]
    [InlineData("--serial", "'--serial' is unknown")]
    public void Wrong_option_is_refused(string arguments, string message) =>
        Should.Throw<LabException>(() => ConformanceOptions.Parse(arguments.Split(' '))).Message.ShouldContain(message);

    public void Dispose()
    {
        _output.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static object Spec(string state, string text = "start [Conformance]", string output = "", string type = "It") => new
    {
        ContainerHierarchyTexts = type == "It" ? (string[])["[sig-node] Pods"] : null,
        LeafNodeType = type,
        LeafNodeText = text,
        State = state,
        Failure = state == "failed" ? new { Message = "It went wrong." } : null,
        CapturedGinkgoWriterOutput = output,
    };

    private string Refusal(LabDescription? lab) => Should.Throw<LabException>(() => Conformance.Of("demo", lab, new(), _output)).Message;

    private Task<int> RunAsync(params string[] arguments) =>
        Conformance.Of("demo", Lab, ConformanceOptions.Parse(arguments), _output).RunAsync(Results, []);

    /// <summary>Installs a ginkgo that writes a report with these tests, then runs the script.</summary>
    private void Ginkgo(string script, params object[] specs)
    {
        var programs = Directory.CreateDirectory($"{_folder}/conformance").FullName;
        File.WriteAllText($"{programs}/report", JsonSerializer.Serialize(new[] { new { SpecReports = specs } }));
        foreach (var program in new[] { "ginkgo", "e2e.test", "kubectl" })
        {
            File.WriteAllText($"{programs}/{program}", $"""
                #!/bin/sh
                results=$(printf '%s\n' "$@" | sed -n 's/^--output-dir=//p')
                cp {programs}/report "$results/report.json"
                {script}

                """);
            File.SetUnixFileMode($"{programs}/{program}", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }

    private void Archive(string image)
    {
        using var tar = new TarWriter(File.Create($"{Directory.CreateDirectory($"{_folder}/images").FullName}/saved.tar"));
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new[] { new { RepoTags = new[] { image } } });
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "manifest.json") { DataStream = new MemoryStream(manifest) });
    }
}
