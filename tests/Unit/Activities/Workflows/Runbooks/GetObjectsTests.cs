using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class GetObjectsTests
{
    private const string Pod = """{"metadata":{"name":"a","uid":"1"},"spec":{"nodeName":"n"},"status":{"all":[{"n":1,"m":2},{"m":3}]}}""";

    [Theory]
    [InlineData("", Pod)]
    [InlineData("spec.nodeName", """{"spec":{"nodeName":"n"},"metadata":{"name":"a"}}""")]
    [InlineData(".status.all.n, missing.field", """{"status":{"all":[{"n":1},{}]},"metadata":{"name":"a"}}""")]
    [InlineData("metadata metadata.name.more", """{"metadata":{"name":"a","uid":"1"}}""")]
    public void Kept_fields_pass_through_lists_and_include_the_name(string fields, string expected) =>
        new KeptFields(fields).Of(JsonNode.Parse(Pod)!.AsObject())!.ToJsonString().ShouldBe(expected);

    [Fact]
    public void Each_wrong_path_is_named()
    {
        var refusal = Should.Throw<StepInputException>(() => new KeptFields("status.all[0].n, spec..a, status.all.0, spec"));

        refusal.Message.ShouldMatch(@"^'status.all\[0\].n' .* 'spec..a' .* 'status.all.0' [^']*'Keep fields'[^']*$");
    }

    [Fact]
    public async Task One_object_too_many_is_refused()
    {
        (await CollectAsync(GetObjects.MostObjects, bytes: 1)).ShouldBe(GetObjects.MostObjects);

        var refusal = await Should.ThrowAsync<StepInputException>(() => CollectAsync(GetObjects.MostObjects + 1, bytes: 1));

        refusal.Message.ShouldStartWith("More than 20000 objects");
    }

    [Fact]
    public async Task Too_many_bytes_are_refused_with_the_remedy()
    {
        var refusal = await Should.ThrowAsync<StepInputException>(() => CollectAsync(GetObjects.MostMebibytes, bytes: 1 << 20));

        refusal.Message.ShouldContain("Set 'Keep fields'");
    }

    private static async Task<int> CollectAsync(int count, int bytes)
    {
        var item = new JsonObject { ["note"] = new string('a', bytes) };
        var (objects, _) = await GetObjects.CollectAsync(Enumerable.Repeat(item, count).ToAsyncEnumerable(), one => one);
        return objects.GetArrayLength();
    }
}
