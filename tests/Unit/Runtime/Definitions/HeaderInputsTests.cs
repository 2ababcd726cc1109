using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class HeaderInputsTests
{
    public static MatrixTheoryData<string, string, string> Cases => new(
        ["Elsa.WriteHttpResponse responseHeaders", "Elsa.SendHttpRequest requestHeaders"], ["Literal", "Object"], ["{\"a\": ", "a: b"]);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Headers_that_are_no_JSON_are_not_published(string input, string syntax, string text)
    {
        await using var runtime = await TestRuntime.StartAsync(works: false);
        var (type, name) = (input.Split(' ')[0], input.Split(' ')[1]);
        var step = Activity(type, "Step", (name, Input(syntax, text)));

        runtime.Definitions.Validate(Definition("headers", step).ToJsonString()).ShouldContain(fault => fault.Path.Contains(name));
    }
}
