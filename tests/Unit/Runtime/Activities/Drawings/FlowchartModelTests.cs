using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

public sealed class FlowchartModelTests
{
    private const int Batch = 500;

    /// <summary>One of so many drawings runs through the database.</summary>
    private const int Stored = 49;

    private static readonly double[] CrashChances = [0, 0.1, 1, 0.3, 1];

    public static TheoryData<int> FirstSeeds => [.. Enumerable.Range(0, 20_000 / Batch).Select(batch => batch * Batch)];

    [Fact]
    [Trait("Length", "short")]
    public Task Runtime_matches_the_model_in_500_drawings() => CompareAsync(0);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(FirstSeeds))]
    public Task Runtime_matches_the_model_in_20000_drawings(int firstSeed) => CompareAsync(firstSeed);

    [Fact]
    [Trait("Length", "short")]
    public Task Runtime_matches_the_model_in_150_drawings_with_failures() => CompareFailuresAsync(0, count: 150);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(FirstSeeds))]
    public Task Runtime_matches_the_model_in_6000_drawings_with_failures(int firstSeed) => CompareFailuresAsync(firstSeed, count: 150);

    [Fact]
    [Trait("Length", "short")]
    public Task Runtime_matches_the_model_in_60_drawings_with_loops_over_names() => CompareNamesAsync(count: 60);

    [Fact]
    [Trait("Length", "long")]
    public Task Runtime_matches_the_model_in_1000_drawings_with_loops_over_names() => CompareNamesAsync(count: 1000);

    [Fact]
    public async Task Failure_shrinks_to_a_small_drawing()
    {
        static bool Fails(Drawing drawing) => HasMeaning(drawing) && new RunModel(drawing, 0).Marks.Contains("stuck");
        var large = Enumerable.Range(0, Batch).Select(DrawingGenerator.Of).First(drawing => drawing.Steps.Count > 12 && Fails(drawing));

        var small = await large.ShrinkAsync(drawing => Task.FromResult(Fails(drawing)));

        small.Steps.Count.ShouldBeLessThan(5);
    }

    private static Task CompareAsync(int firstSeed) => CompareAsync(
        Enumerable.Range(firstSeed, Batch),
        DrawingGenerator.Of,
        [.. Enum.GetNames<Kind>().Except(["Always", "Limited", "FailRun", "Names", "Tolerant"]), "None", "Stream", "Merge", "Converge", "Race", "Cascade", "stuck", "bypassed"]);

    private static Task CompareFailuresAsync(int firstSeed, int count) => CompareAsync(
        Enumerable.Range(firstSeed, count),
        DrawingGenerator.WithFailures,
        ["clean-up when Done", "clean-up when Failed", "clean-up when Timed out", "clean-up when cancelled", "FailRun", "failure in a clean-up"]);

    private static Task CompareNamesAsync(int count) =>
        CompareAsync(Enumerable.Range(0, count), DrawingGenerator.WithNames, ["failure in Names", "failure in Tolerant"]);

    private static async Task CompareAsync(IEnumerable<int> seeds, Func<int, Drawing> draw, string[] situations)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var child = Definition(Drawing.ChildId, Activity("Elsa.Start", "Start"));
        await runtime.Definitions.ImportAsync(child.ToJsonString(), TestContext.Current.CancellationToken);
        var marks = new HashSet<string>();
        foreach (var seed in seeds)
        {
            var drawing = draw(seed);
            if (await DifferenceAsync(drawing, seed) is null)
                continue;
            var small = await drawing.ShrinkAsync(async one => HasMeaning(one) && await DifferenceAsync(one, seed) is not null);
            Assert.Fail($"Seed {seed}: {small}\n{await DifferenceAsync(small, seed)}");
        }

        situations.ShouldBeSubsetOf(marks);

        async Task<string?> DifferenceAsync(Drawing drawing, int seed)
        {
            var model = new RunModel(drawing, seed);
            marks.UnionWith(model.Marks);
            var definition = Definition($"drawing-{Guid.NewGuid():n}", drawing.ToJson());
            var crashChance = CrashChances[seed % CrashChances.Length];
            var trace = seed % Stored == 0
                ? await new DrawingRun(runtime, await runtime.StartRunAsync(definition), seed, crashChance).TraceAsync()
                : await new MemoryRun(runtime.Services, definition).TraceAsync(seed, crashChance);
            return trace.SequenceEqual(model.Trace) ? null : $"model:   {string.Join(' ', model.Trace)}\nruntime: {string.Join(' ', trace)}";
        }
    }

    private static bool HasMeaning(Drawing drawing) =>
        new Paths(drawing).HasMeaning() && drawing.Steps.SelectMany(step => new[] { step.Body, step.CleanUp }).OfType<Drawing>().All(HasMeaning);
}
