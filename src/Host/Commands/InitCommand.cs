using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Monitoring.Doctor;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class InitCommand
{
    private static readonly Option<string?> Preset = CommonOptions.Of<string?>("--preset", "PRESET",
        "'trial' (default): two small nodes. 'production': six nodes, protection, a bucket and an address for ingress.");

    private static readonly Option<string?> Zone = CommonOptions.Of<string?>("--zone", "ZONE", "The Exoscale zone (default: ch-gva-2).");

    private static readonly Option<string[]> Networks = CommonOptions.Of<string[]>("--operator-cidr", "CIDR",
        "An address or network that may reach SSH. May be repeated. Without it, the spec suits only the simulated cloud.");

    private static readonly Option<bool> ClosedApi = CommonOptions.Of<bool>("--closed-api", null,
        "Only the networks of --operator-cidr may reach the API, which gets no elastic IP.");

    private static readonly Option<string?> PrivateNetwork = CommonOptions.Of<string?>("--private-network", "NAME",
        "A private network between the nodes. It cannot be added later, and Exoscale has deprecated them: prefer WireGuard.");

    private static readonly Option<string?> Bucket =
        CommonOptions.Of<string?>("--bucket", "NAME", "The bucket for keys and backups (default: NAME-backups-RANDOM).");

    public static Command Create() => CommonOptions.Create("init", "Write a short spec to NAME.yaml. Asks for the values that you omit.",
        CommonOptions.Cluster, Preset, Zone, Networks, ClosedApi, PrivateNetwork, Bucket).Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var spec = new FirstSpec(parsed.GetValue(CommonOptions.Cluster)!);
        spec = spec.WithNetworks(parsed.GetValue(Networks) ?? []) with
        {
            Preset = parsed.GetValue(Preset) ?? spec.Preset,
            Zone = parsed.GetValue(Zone) ?? spec.Zone,
            ClosesApi = parsed.GetValue(ClosedApi),
            PrivateNetwork = parsed.GetValue(PrivateNetwork) ?? "",
            Bucket = parsed.GetValue(Bucket) ?? spec.Bucket,
        };
        spec.Check();
        var file = $"{spec.Name}.yaml";
        if (Path.Exists(file))
            throw new ConfigurationException($"The file '{file}'", "", "It exists, and was not changed. Move it, or choose another name.");

        if (Question.HasTerminal && !parsed.GetValue(CommonOptions.Json))
            spec = await AskAsync(parsed, spec, cancellationToken);

        await using (var target = new FileStream(file, FileMode.CreateNew))
            await target.WriteAsync(Encoding.UTF8.GetBytes(spec.Yaml), CancellationToken.None);
        parsed.Print([new WrittenFile(Path.GetFullPath(file), spec.Preset, spec.CostPerMonth)], () => Explain(spec, file));
        return ExitCodes.Success;
    }

    private static async Task<FirstSpec> AskAsync(ParseResult parsed, FirstSpec spec, CancellationToken token)
    {
        if (parsed.GetValue(Preset) is null)
        {
            var production = new FirstSpec(spec.Name) { Preset = FirstSpec.Production };
            var question = $"""
                  trial       CHF {spec.CostPerMonth,3} a month: one master and one worker
                  production  CHF {production.CostPerMonth,3} a month: three of each, protection, frequent
                              backups, and a stable address for ingress
                Which cluster? [trial]
                """;
            spec = await AskAsync(spec, question, answer => spec with { Preset = answer.ToLowerInvariant() }, token);
        }

        if (parsed.GetValue(Zone) is null)
            spec = await AskAsync(spec, $"Zone? [{spec.Zone}]", answer => spec with { Zone = answer.ToLowerInvariant() }, token);
        if (spec.OperatorCidrs.Count == 0)
            spec = await AskAsync(spec, "Your public IPv4 address, for SSH? [only a rehearsal]", text => spec.WithNetworks(text), token);
        if (parsed.GetValue(Bucket) is null && (spec.Preset == FirstSpec.Production || spec.OperatorCidrs.Count > 0))
            spec = await AskAsync(spec, $"Bucket in {spec.BucketZone}? [{spec.Bucket}]", answer => spec with { Bucket = answer }, token);
        if (spec is { OperatorCidrs.Count: > 0, ClosesApi: false })
        {
            const string Offer = "Close the API to all other addresses? [yes]";
            spec = spec with { ClosesApi = true };
            spec = await AskAsync(spec, Offer, answer => spec with { ClosesApi = IsYes(answer) }, token);
        }

        if (spec.Preset == FirstSpec.Production && parsed.GetValue(PrivateNetwork) is null)
            spec = await OfferPrivateNetworkAsync(spec, token);
        return spec;
    }

    private static Task<FirstSpec> OfferPrivateNetworkAsync(FirstSpec spec, CancellationToken token)
    {
        var question = $"""
            The nodes reach each other at their public addresses.
            A private network keeps their traffic apart, and cannot be added later.
            Exoscale has deprecated private networks, and WireGuard protects pod traffic without one.
            Name of a private network in {spec.Zone}? [none]
            """;
        return AskAsync(spec, question, answer => spec with { PrivateNetwork = IsNone(answer) ? "" : answer }, token);

        static bool IsNone(string answer) => answer.ToLowerInvariant() is "none" or "no" or "n";
    }

    private static bool IsYes(string answer) => answer.ToLowerInvariant() switch
    {
        "y" or "yes" => true,
        "n" or "no" => false,
        _ => throw new ConfigurationException("The answer", "", "Answer yes or no."),
    };

    /// <summary>Asks again after a bad answer.</summary>
    private static async Task<FirstSpec> AskAsync(FirstSpec spec, string question, Func<string, FirstSpec> take, CancellationToken token)
    {
        while (true)
        {
            var answer = await Question.ReadAsync($"{question} ", token)
                ?? throw new CommandException("Nothing was written.", ExitCodes.Cancelled);
            try
            {
                var next = answer.Length == 0 ? spec : take(answer);
                next.Check();
                return next;
            }
            catch (ConfigurationException refusal)
            {
                await Console.Error.WriteLineAsync(string.Join('\n', refusal.Faults), CancellationToken.None);
            }
        }
    }

    private static void Explain(FirstSpec spec, string file)
    {
        var ssh = string.Join(", ", spec.OperatorCidrs.DefaultIfEmpty("nobody yet. For Exoscale, write your address into operatorCidrs"));
        Console.WriteLine($"Wrote {file}: a {spec.Preset} cluster in {spec.Zone}, whose nodes run Flatcar.");
        Console.WriteLine($"On Exoscale it costs about CHF {spec.CostPerMonth} a month, or {spec.CostPerMonth / 730:0.00} an hour.");
        Console.WriteLine($"SSH is open to {ssh}.");
        var clients = spec.ClosesApi ? ssh : "the internet";
        Console.WriteLine($"The API is open to {clients}. Clients need a certificate.");
        if (spec is { OperatorCidrs.Count: > 0, ClosesApi: false })
            Console.WriteLine("`init --closed-api` limits it to your networks.");
        ExplainNetwork(spec);
        Console.WriteLine($"Create the bucket '{spec.Bucket}' in {spec.BucketZone} before you build it on Exoscale.");
        Console.WriteLine($"Next: {Hints.Line("doctor", spec.Name, "--spec", $"{file}")}");
        Console.WriteLine($"Then: {Hints.Line("apply", spec.Name, "--spec", $"{file}")}");
    }

    private static void ExplainNetwork(FirstSpec spec)
    {
        Console.WriteLine(NetworkCheck.EncryptedTraffic);
        if (spec.PrivateNetwork.Length > 0)
            Console.WriteLine($"The network '{spec.PrivateNetwork}' must exist in {spec.Zone}, and have DHCP.");
    }
}

/// <summary>The cost is in CHF.</summary>
internal sealed record WrittenFile(string File, string Preset, decimal? CostPerMonth);
