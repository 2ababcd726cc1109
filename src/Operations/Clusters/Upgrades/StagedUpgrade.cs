using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Clusters.Upgrades;

/// <summary>It is no operation, because it only starts those of two clusters. So it starts as a user's workflow does.</summary>
internal static class StagedUpgrade
{
    public const string Staging = "Staging";
    public const string Production = "Production";
    public const string Version = "Version";
    public const string Watch = "Watch";

    /// <summary>Otherwise, a wrong name or version of production would show only after days.</summary>
    public static async Task CheckAsync(IServiceProvider services, JsonObject inputs, CancellationToken token)
    {
        const string Subject = "The staged upgrade";
        if ($"{inputs[Staging]}" == $"{inputs[Production]}")
            throw new ConfigurationException(Subject, "production", "Name two different clusters.");
        if ($"{inputs[Watch]}" is { Length: > 0 } watch && DurationText.Parse(watch) is null)
            throw new ConfigurationException(Subject, "watch", $"'{watch}' is not a duration. Write it as 90s, 1h30m or 2d.");

        foreach (var cluster in (string[])[Staging, Production])
        {
            var input = RunInput.Of($"{inputs[cluster]}", (UpgradeOperation.Version, $"{inputs[Version]}"));
            await Operation.Of<UpgradeOperation>().CheckAsync(new(services, input, token));
        }
    }
}
