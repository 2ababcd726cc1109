using System.Runtime.InteropServices;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Tests.Operations.Setup;

public sealed class PlatformTests
{
    [Theory]
    [InlineData("WINDOWS", "bootstrap demo", "Run it in WSL 2, or add --server")]
    [InlineData("OSX", "status", "a container with Linux, or add --server")]
    [InlineData("OSX", "simulate", "a container with Linux.")]
    [InlineData("OSX", "rehearsal stop", "a container with Linux.")]
    [InlineData("WINDOWS", "serve", "Run it in WSL 2")]
    [InlineData("WINDOWS", "import file", "Run it in WSL 2.")]
    public async Task Command_that_needs_Linux_says_so_before_it_creates_anything(string system, string command, string way)
    {
        var data = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var parsed = RootCommandFactory.Create().Parse([.. command.Split(' '), "--data", data]);
        Platform.Pretend(OSPlatform.Create(system));

        var refusal = await Should.ThrowAsync<ConfigurationException>(
            () => parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false }, TestContext.Current.CancellationToken));

        refusal.Message.ShouldContain(way);
        Path.Exists(data).ShouldBeFalse();
    }
}
