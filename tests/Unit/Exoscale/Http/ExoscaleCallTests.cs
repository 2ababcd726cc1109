using Masterplan.Exoscale.Http;

namespace Masterplan.Exoscale.Tests.Http;

public sealed class ExoscaleCallTests
{
    [Theory]
    [InlineData("""{"instances": [{"state": "running"}]}""", null)]
    [InlineData("""{"instances": [{"state": "dozing"}]}""", "the unknown InstanceState 'dozing'")]
    [InlineData("""{"machines": []}""", "no value for Instances")]
    [InlineData("<html>", "an error of the kind Answer")]
    public async Task An_answer_that_does_not_fit_is_marked(string answer, string? mark)
    {
        var calls = new List<ExoscaleCall>();
        using var api = new ExoscaleApi(TestApi.Options with { Observer = calls.Add }, null, new StubConnection(StubConnection.Json(answer)));

        await Record.ExceptionAsync(() => api.Instances.ListAsync(null, TestContext.Current.CancellationToken));

        calls.ShouldHaveSingleItem().Unexpected.ShouldBe(mark);
    }
}
