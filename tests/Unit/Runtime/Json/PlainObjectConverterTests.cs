using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Tests.Json;

public sealed class PlainObjectConverterTests
{
    [Theory]
    [InlineData("9007199254740993")]
    [InlineData("1.5")]
    public void A_number_keeps_its_digits(string json) => RuntimeJson.Serialize(RuntimeJson.Deserialize<object>(json)).ShouldBe(json);
}
