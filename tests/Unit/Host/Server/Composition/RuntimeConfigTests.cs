using System.Text.Json.Nodes;

namespace Masterplan.Host.Tests.Server.Composition;

public sealed class RuntimeConfigTests
{
    /// <summary>With this setting, .NET ignores <see cref="ThreadPool.SetMinThreads"/>.</summary>
    [Fact]
    public void The_program_lets_ssh_add_threads_for_its_forwarded_ports() =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "masterplan.runtimeconfig.json")))!["runtimeOptions"]!["configProperties"]!
            .AsObject().Select(setting => setting.Key).ShouldNotContain("System.Threading.ThreadPool.MinThreads");
}
