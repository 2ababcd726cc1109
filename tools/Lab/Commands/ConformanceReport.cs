using System.Text.Json;
using System.Text.RegularExpressions;

namespace Masterplan.Lab.Commands;

/// <summary>The results of the <c>[Conformance]</c> tests in ginkgo's JSON report.</summary>
/// <param name="Passed">The number of tests that passed.</param>
/// <param name="Failed">The tests that failed, panicked or timed out.</param>
/// <param name="NotRun">The number of tests that were left out or interrupted, or that skipped themselves.</param>
/// <param name="SuiteFailures">Failures outside of any test.</param>
internal sealed partial record ConformanceReport(
    int Passed, IReadOnlyList<FailedTest> Failed, int NotRun, IReadOnlyList<string> SuiteFailures)
{
    public bool IsSuccess => Passed > 0 && Failed.Count == 0 && SuiteFailures.Count == 0;

    public static ConformanceReport Read(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            var suites = JsonSerializer.Deserialize<Suite[]>(stream) ?? [];
            return Of([.. suites.SelectMany(suite => suite.SpecReports ?? [])]);
        }
        catch (Exception exception) when (exception is FileNotFoundException or JsonException)
        {
            return new(0, [], 0, [$"ginkgo left no complete report '{file}'. The log beside it shows why."]);
        }
    }

    /// <param name="lacking">Selects the images that the artifacts folder lacks.</param>
    public IEnumerable<string> Summary(Func<IEnumerable<string>, IEnumerable<string>> lacking)
    {
        foreach (var failure in SuiteFailures)
            yield return failure;
        var lacked = lacking(Failed.SelectMany(test => test.UnpulledImages)).ToHashSet(StringComparer.Ordinal);
        foreach (var test in Failed)
        {
            yield return $"failed: {test.Name}";
            foreach (var image in test.UnpulledImages.Where(lacked.Contains))
                yield return $"    the artifacts folder lacks {image}";
        }

        yield return $"{Passed} passed, {Failed.Count} failed, {NotRun} not run";
    }

    private static ConformanceReport Of(IReadOnlyList<Spec> specs)
    {
        var tests = specs.Where(spec => spec.IsTest && spec.Name.Contains("[Conformance]", StringComparison.Ordinal)).ToList();
        var passed = tests.Count(test => test.State == "passed");
        var failed = tests.Where(test => test.HasFailed).Select(test => new FailedTest(test.Name, UnpulledImages(test)))
            .OrderBy(test => test.Name, StringComparer.Ordinal).ToList();
        var outside = specs.Where(spec => !spec.IsTest && spec.HasFailed)
            .Select(spec => $"{spec.LeafNodeType} failed: {spec.Failure?.Message}").Distinct(StringComparer.Ordinal);
        return new(passed, failed, tests.Count - passed - failed.Count, [.. outside]);
    }

    // After a failure, e2e.test prints the events of the test's namespace.
    private static string[] UnpulledImages(Spec test)
    {
        var output = string.Join('\n', test.Failure?.Message, test.CapturedGinkgoWriterOutput, test.CapturedStdOutErr);
        return [.. FailedPull().Matches(output).Select(match => match.Groups["image"].Value).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>The kubelet's messages for ErrImagePull and ImagePullBackOff, also inside of quotes.</summary>
    [GeneratedRegex("""(Failed to pull|Back-off pulling) image \\*"(?<image>[^"\\\s]+)""")]
    private static partial Regex FailedPull();

    private sealed record Suite(Spec[]? SpecReports);

    private sealed record Failure(string? Message);

    private sealed record Spec(
        string[]? ContainerHierarchyTexts, string? LeafNodeType, string? LeafNodeText, string? State, Failure? Failure,
        string? CapturedGinkgoWriterOutput, string? CapturedStdOutErr)
    {
        public bool IsTest => LeafNodeType == "It";

        public bool HasFailed => State is not ("passed" or "skipped" or "pending" or "interrupted");

        public string Name => string.Join(' ', (ContainerHierarchyTexts ?? []).Append(LeafNodeText).Where(text => text is { Length: > 0 }));
    }
}

internal sealed record FailedTest(string Name, IReadOnlyList<string> UnpulledImages);
