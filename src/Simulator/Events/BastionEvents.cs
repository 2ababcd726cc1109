using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Nodes.Client;

namespace Masterplan.Simulator.Events;

/// <summary>A team puts its cluster behind a bastion, which is sometimes away.</summary>
internal static class BastionEvents
{
    private const string Secret = "bastion";

    /// <summary>A simulated bastion shows no key, and a random one would make two plays of a seed differ.</summary>
    private const string HostKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("bastion", ChangeAsync)
        {
            Steps = 40,
            NeedsHost = true,
            HappensTwice = true,
            Related = ["cancel", "host-killed", "bastion-away"],
        },
        new("bastion-away", Stop) { IsOutside = true },
    ];

    private static async Task<string?> ChangeAsync(Scene scene, Random random)
    {
        var secrets = scene.Host.Services.GetRequiredService<ClusterSecrets>();
        if (secrets.FindOwn(scene.Name, Secret) is null)
            secrets.SaveOwn(scene.Name, Secret, SshKey.Create(Secret).PrivateKey);

        var spec = scene.Plan.Spec;
        var bastion = new BastionSpec
        {
            Address = spec.Access.Bastion.Address == "198.51.100.7" ? "198.51.100.8" : "198.51.100.7",
            User = "jump",
            HostKey = HostKey,
            PrivateKey = $"${{secret:{Secret}}}",
        };
        if (spec.Access.Bastion.IsUsed() && random.Chance(0.7))
            bastion = new();

        var typed = await scene.Terminal.ApplyAsync(spec with { Access = spec.Access with { Bastion = bastion } });
        var change = bastion.IsUsed() ? $"names the bastion {bastion.Address}" : "drops the bastion";
        return $"A person {change}, and runs {typed}.";
    }

    private static string? Stop(Scene scene, Random random)
    {
        var bastion = scene.Plan.Spec.Access.Bastion;
        var path = RehearsalBastions.PathOf(bastion.Address);
        if (!bastion.IsUsed() || !scene.Network.UnreachablePaths.Add(path))
            return null;

        var time = random.Minutes(1, 30);
        scene.Agenda.After(time, () =>
        {
            scene.LastOutage = scene.Now;
            scene.Network.UnreachablePaths.Remove(path);
            scene.Story.Add("end", "The bastion is back.");
        });
        return $"The bastion is away for {time.TotalMinutes:0} min.";
    }
}
