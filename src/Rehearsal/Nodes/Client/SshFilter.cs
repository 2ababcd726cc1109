using Masterplan.Rehearsal.Faults;

namespace Masterplan.Rehearsal.Nodes.Client;

/// <summary>
/// Security groups in front of SSH. Every client of a rehearsal is on loopback, but a spec for Exoscale names other networks.
/// So a node takes its first client to be in the first network that may connect, and expects that address from then on.
/// </summary>
internal sealed class SshFilter(Func<Guid, IReadOnlyList<string>> networksOf, FaultPlan faults)
{
    /// <summary>The client's address with the fault wrong-address.</summary>
    private static readonly IPAddress Elsewhere = IPAddress.Parse("192.0.2.77");

    private readonly ConcurrentDictionary<IPNetwork, bool> _bastions = new();

    /// <summary>The bastion's address is empty for a direct connection.</summary>
    public bool Admits(SimulatedMachine machine, string bastion = "")
    {
        var networks = networksOf(machine.Hardware.Id).Select(IPNetwork.Parse).ToList();
        if (IPAddress.TryParse(bastion, out var source))
        {
            _bastions[new(source, 32)] = true;
            return networks.Exists(network => network.Contains(source));
        }

        networks.RemoveAll(_bastions.ContainsKey);
        if (networks.Count == 0)
            return false;
        if (machine.State.ClientAddress is null && faults.IsOn(FaultNames.WrongAddress))
            machine.State.Change(state => state.ClientAddress = $"{Elsewhere}");
        if (machine.State.ClientAddress is null)
        {
            var first = networks.Exists(network => network.Contains(IPAddress.Loopback)) ? IPAddress.Loopback : networks[0].BaseAddress;
            machine.State.Change(state => state.ClientAddress = $"{first}");
        }

        return networks.Exists(network => network.Contains(IPAddress.Parse(machine.State.ClientAddress!)));
    }
}
