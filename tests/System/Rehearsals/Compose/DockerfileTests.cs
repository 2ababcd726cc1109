using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals.Compose;

public sealed class DockerfileTests
{
    [Fact]
    public void The_last_stage_has_the_settings_of_the_released_image()
    {
        var config = JsonNode.Parse(File.ReadAllText(Repository.PathOf("ops", "image", "config.json")))!;
        var stage = File.ReadAllText(Repository.PathOf("Dockerfile")).Split("FROM scratch\n")[1].TrimEnd().Split('\n');
        var health = config["Healthcheck"]!;

        stage.ShouldBe([
            "COPY --from=files /image /",
            $"USER {config["User"]}",
            $"ENV {string.Join(' ', config["Env"]!.AsArray())}",
            $"EXPOSE {config["ExposedPorts"]!.AsObject().Single().Key.Split('/')[0]}",
            $"HEALTHCHECK --interval={Seconds("Interval")} --timeout={Seconds("Timeout")} --start-period={Seconds("StartPeriod")} "
                + $"CMD {Words(health["Test"]!.AsArray().Skip(1))}",
            $"ENTRYPOINT {Words(config["Entrypoint"]!.AsArray())}",
            $"CMD {Words(config["Cmd"]!.AsArray())}",
        ]);

        string Seconds(string field) => $"{(long)health[field]! / 1_000_000_000}s";
    }

    private static string Words(IEnumerable<JsonNode?> words) => $"[{string.Join(", ", words.Select(word => $"\"{word}\""))}]";
}
