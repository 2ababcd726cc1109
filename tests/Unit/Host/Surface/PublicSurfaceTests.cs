using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Authoring;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Surface;

/// <summary>Users may rely on each line of public-surface.txt. UPDATE_GOLDEN=1 adds lines, and never removes one.</summary>
public sealed class PublicSurfaceTests
{
    private const string Update = "UPDATE_GOLDEN=1 dotnet run --project tests/Unit/Host -- -class '*PublicSurfaceTests'";

    [Fact]
    public async Task Everything_that_was_offered_is_still_offered()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        List<string> offered =
        [
            .. CommandSurface.Lines(),
            .. JsonSurface.Lines(),
            .. SdkSurface.Lines(),
            .. await HttpSurface.LinesAsync(server),
            .. DefinitionSurface.Lines(server.Services),
        ];
        var path = Repository.PathOf("tests", "Unit", "Host", "Surface", "public-surface.txt");
        Compare(path, offered, isUpdating: Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1");
    }

    /// <summary>docs/elsa.md and docs/own-activities.md show them. The build for Elsa has UseMasterplan.</summary>
    [Fact]
    public void The_documented_types_keep_their_names_and_are_public_with_the_activities_alone()
    {
        var others = typeof(DurableActivity).Assembly.GetExportedTypes().Where(type => !type.IsNested && !type.IsAssignableTo(typeof(Activity)));

        others.Select(type => type.FullName).Order(StringComparer.Ordinal).ShouldBe(
        [
            "Masterplan.Activities.Authoring.CommandResult",
            "Masterplan.Activities.Authoring.Impact",
            "Masterplan.Activities.Authoring.NodeInfo",
            "Masterplan.Activities.Authoring.StepChanges",
            "Masterplan.Activities.Authoring.StepNodes",
            "Masterplan.Activities.Authoring.StepServices",
            "Masterplan.Activities.Composition.CloudEndpoint",
            "Masterplan.Activities.Etcd.Backups.BucketKey",
            "Masterplan.Activities.Workflows.Scopes.ClusterScope",
            "Masterplan.Activities.Workflows.Steps.MasterplanException",
            "Masterplan.Activities.Workflows.Steps.Progress",
        ]);
        typeof(ExoscaleApi).Assembly.GetExportedTypes().ShouldBeEmpty();
        File.ReadAllText(Repository.PathOf("src/Activities/Composition/ElsaServer/MasterplanModule.cs"))
            .ShouldContain("public static IModule UseMasterplan(this IModule elsa, CloudEndpoint cloud, string database, string keys)");
    }

    [Theory]
    [InlineData("a b", false, null, "a b")]
    [InlineData("a b c", false, "These are new", "a b")]
    [InlineData("c b a", true, null, "a b c")]
    [InlineData("a", false, "These were removed", "a b")]
    [InlineData("a c", true, "These were removed", "a b")]
    public void An_update_adds_lines_and_never_removes_one(string offered, bool isUpdating, string? fault, string after)
    {
        var path = Path.GetTempFileName();
        File.WriteAllLines(path, ["a", "b"]);
        var failure = Record.Exception(() => Compare(path, offered.Split(' '), isUpdating));
        var lines = File.ReadAllLines(path);
        File.Delete(path);
        failure?.Message.Split('.')[0].ShouldBe(fault);
        (failure is null).ShouldBe(fault is null);
        lines.ShouldBe(after.Split(' '));
    }

    private static void Compare(string path, IReadOnlyList<string> offered, bool isUpdating)
    {
        var promised = File.ReadAllLines(path);
        Refuse([.. promised.Except(offered)], "These were removed. Programs may use them, so keep them working");
        if (isUpdating)
            File.WriteAllLines(path, offered.Distinct().Order(StringComparer.Ordinal));
        else
            Refuse([.. offered.Except(promised)], $"These are new. To promise them, run {Update}");
    }

    private static void Refuse(IReadOnlyList<string> lines, string why)
    {
        if (lines.Count > 0)
            Assert.Fail($"{why}:\n{string.Join('\n', lines)}");
    }
}
