using System.Diagnostics;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Host.Tests.Server.Api;

/// <summary>Runs the loop of docs/tasks/http-api.md with the real curl, and without its pauses.</summary>
public sealed class WaitingLoopTests
{
    [Theory]
    [Trait("Needs", "system")]
    [InlineData(0, 202, 503, 202, 200)]
    [InlineData(1, 202, 500)]
    [InlineData(1, 400)]
    public async Task The_loop_ends_with_the_first_answer_that_is_a_result(int exitCode, params int[] statuses)
    {
        var token = TestContext.Current.CancellationToken;
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var server = builder.Build();
        var requests = 0;
        server.MapPost("/workflows/cluster-upgrade", () => Results.Text("{}", statusCode: statuses.Append(200).ElementAt(requests++)));
        await server.StartAsync(token);
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs/tasks/http-api.md"), token);
        var loop = page.Split("```").Single(block => block.StartsWith("bash", StringComparison.Ordinal) && block.Contains("Prefer: wait=50"));
        var folder = Directory.CreateTempSubdirectory("loop-");

        using var shell = Process.Start(new ProcessStartInfo("bash", ["-e", "-c", $"sleep() {{ :; }}{loop["bash".Length..]}"])
        {
            WorkingDirectory = folder.FullName,
            RedirectStandardOutput = true,
            Environment = { ["SERVER"] = server.Urls.First(), ["KEY"] = "key", ["BUILD_ID"] = "1", ["no_proxy"] = "*" },
        })!;
        await shell.WaitForExitAsync(token);

        folder.Delete(recursive: true);
        (shell.ExitCode, requests).ShouldBe((exitCode, statuses.Length));
    }
}
