using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator;

/// <summary>The spec of a history: one that the seed chooses, or the user's own.</summary>
internal static partial class SimulatedSpecs
{
    private const string Name = "demo";

    /// <summary>A fixed day, so that a seed gives the same history tomorrow.</summary>
    private static readonly DateTimeOffset UsualStart = new(2027, 1, 4, 9, 0, 0, TimeSpan.Zero);

    private static readonly string[] RehearsalNetworks = ["backend", "storage"];

    public static ClusterSpec Read(string yaml) =>
        ClusterSpecReader.Read(yaml, ClusterSpecReader.NameIn(yaml) is { Length: > 0 } name ? name : Name);

    /// <summary>A history with the user's spec begins a month before its first freeze.</summary>
    public static DateTimeOffset StartOf(ClusterSpec? given)
    {
        var starts =
            from freeze in given?.Maintenance.Freezes ?? []
            let day = DateTime.Parse(FirstDay().Match(freeze).Value, CultureInfo.InvariantCulture)
            select new DateTimeOffset(day, TimeSpan.Zero).AddDays(-30).AddHours(UsualStart.Hour);
        return starts.DefaultIfEmpty(UsualStart).Min();
    }

    /// <summary>Freezes begin around the given times, so that they meet events.</summary>
    public static ClusterSpec Choose(Random random, IReadOnlyList<DateTimeOffset> episodes, bool repairsMasters)
    {
        var spec = ClusterSpecReader.Read("", Name);
        return spec with
        {
            Masters = spec.Masters with { Count = random.OneOf([1, 3, 3, 3, 3, 3, 5]) },
            Workers = spec.Workers with { Count = random.OneOf([2, 3, 3, 3, 4]) },
            Kubernetes = spec.Kubernetes with
            {
                AutoUpgrade = random.Chance(0.6) ? KubernetesSpec.Patch : KubernetesSpec.Off,
                AutoUpgradeAfterDays = random.OneOf([0, 2]),
            },
            AddOns = spec.AddOns with
            {
                MetricsServer = random.Chance(0.3),
                Ingress = random.Chance(0.3) ? spec.AddOns.Ingress : "none",
                Volumes = random.Chance(0.5),
                NetworkPolicies = random.Chance(0.3),
            },
            Maintenance = Calendar(random, spec.Maintenance, episodes),
            Repair = spec.Repair with { Enabled = random.Chance(0.9), Masters = repairsMasters },
            Health = spec.Health with
            {
                Http = [new() { Name = "shop", Url = Internet.Shop }],
                WatchMinutes = random.OneOf([10, 30]),
            },
            Backup = random.NextDouble() switch
            {
                < 0.2 => new() { Bucket = "backups", EveryMinutes = 15, Keep = 4, KeepHourly = 3, KeepWeekly = 2 },
                < 0.8 => new() { Bucket = "backups" },
                _ => new(),
            },
            // Its haproxy cannot reload.
            SettingsVersion = random.Chance(0.3) ? 6 : spec.SettingsVersion,
            Network = spec.Network with { Encryption = random.Chance(0.7) ? NetworkRules.WireGuard : NetworkRules.NoEncryption },
        };
    }

    /// <summary>
    /// Replaces the parts of a user's spec that only exist outside. Each replacement gets a sentence.
    /// </summary>
    public static ClusterSpec Adapt(ClusterSpec spec, List<string> notes)
    {
        var applications = spec.Manifests.Concat<ApplicationSpec>(spec.Charts);
        var downloaded = applications.Where(one => one.Url.Length > 0).Select(one => one.Name).ToList();
        foreach (var name in downloaded)
            notes.Add($"'{name}' is left out, because a simulation downloads nothing.");
        if (spec.Kubernetes.AutoUpgradeFollows is { Length: > 0 } leader)
            notes.Add($"Patches do not wait for '{leader}', because a simulation has one cluster.");

        var networks = SimulatedNetworks(spec, notes);
        return spec with
        {
            Kubernetes = spec.Kubernetes with { AutoUpgradeFollows = "" },
            Manifests = [.. Kept(spec.Manifests)],
            Charts = [.. Kept(spec.Charts)],
            Network = spec.Network with { Private = networks.GetValueOrDefault(spec.Network.Private, "") },
            Masters = Renamed(spec.Masters),
            Workers = Renamed(spec.Workers),
            WorkerPools = [.. spec.WorkerPools.Select(Renamed)],
        };

        IEnumerable<T> Kept<T>(IEnumerable<T> entries)
            where T : ApplicationSpec =>
            entries.Where(one => one.Url.Length == 0)
                .Select(one => one with { After = [.. one.After.Except(downloaded)] });

        T Renamed<T>(T pool)
            where T : NodePoolSpec
        {
            var renamed = pool.PrivateNetworks.Select(networks.GetValueOrDefault).OfType<string>();
            return pool with { PrivateNetworks = [.. renamed] };
        }
    }

    /// <summary>Maps the spec's private networks to those of the rehearsal.</summary>
    private static Dictionary<string, string> SimulatedNetworks(ClusterSpec spec, List<string> notes)
    {
        var names = spec.Pools().SelectMany(pool => pool.Pool.PrivateNetworks)
            .Prepend(spec.Network.Private)
            .Where(name => name.Length > 0)
            .Distinct()
            .ToList();
        var networks = names.Zip(RehearsalNetworks).ToDictionary(StringComparer.Ordinal);
        foreach (var name in names)
        {
            if (networks.TryGetValue(name, out var simulated))
                notes.Add($"The private network '{name}' is simulated as '{simulated}'.");
            else
                notes.Add($"The private network '{name}' is left out, because a simulation has only two.");
        }

        return networks;
    }

    private static MaintenanceSpec Calendar(
        Random random, MaintenanceSpec usual, IReadOnlyList<DateTimeOffset> episodes)
    {
        var share = random.OneOf([0, 0.3, 0.6]);
        var days = random.OneOf<string[]>([[], [], ["Tue-Thu"]]);
        var freezes = episodes
            .Where(_ => random.Chance(share))
            .Select(at => at.AddDays(random.Next(-1, 3)))
            .Select(first => $"{first:yyyy-MM-dd}..{first.AddDays(3):yyyy-MM-dd}")
            .Take(100)
            .ToList();
        return usual with
        {
            TimeZone = random.OneOf(["UTC", "UTC", "Europe/Zurich"]),
            Masters = usual.Masters with { Days = days },
            Workers = usual.Workers with { Days = days },
            Freezes = freezes,
            MaxSurge = random.OneOf([0, 0, 1]),
            MaxUnavailable = random.OneOf([1, 1, 1, 2]),
        };
    }

    [GeneratedRegex(@"\d{4}-\d{1,2}-\d{1,2}")]
    private static partial Regex FirstDay();
}

internal static class RandomChoices
{
    public static bool Chance(this Random random, double share) => random.NextDouble() < share;

    public static T OneOf<T>(this Random random, IReadOnlyList<T> choices) =>
        choices[random.Next(choices.Count)];

    public static T? AnyOf<T>(this Random random, IEnumerable<T> choices)
        where T : class => choices.ToList() is { Count: > 0 } list ? random.OneOf(list) : null;

    /// <summary>Short times are as likely as long ones, by their order of magnitude.</summary>
    public static TimeSpan Minutes(this Random random, int least, int most) =>
        TimeSpan.FromMinutes(Math.Round(least * Math.Pow((double)most / least, random.NextDouble())));
}
