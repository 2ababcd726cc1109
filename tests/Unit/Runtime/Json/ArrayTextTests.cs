using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Tests.Json;

public sealed class ArrayTextTests
{
    [Theory]
    [InlineData("")]
    [InlineData("1 null true")]
    [InlineData("""[] [1,[2,3]] {"a":{"b":"}"},"c":[]}""")]
    [InlineData("""0 "" "a,b]" "\\" "\",[" "Zürich😀" 0""")]
    public void Items_are_found_in_order(string written)
    {
        var items = written.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var json = $"[{string.Join(',', items)}]";

        var starts = Enumerable.Range(0, items.Length + 1).Select(index => ArrayText.StartOf(json, index));

        starts.Select(start => json[start..ArrayText.EndOf(json, start)]).ShouldBe([.. items, ""]);
    }
}
