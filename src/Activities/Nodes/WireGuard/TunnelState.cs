namespace Masterplan.Activities.Nodes.WireGuard;

/// <summary>
/// How the nodes use WireGuard. A device has one key, so a new key needs a second tunnel. The tunnels are numbered from 1.
/// Nodes in two neighbouring states reach each other, so a change of state loses no packet.
/// </summary>
/// <param name="Oldest">The first tunnel that the nodes accept, or 0.</param>
/// <param name="Newest">The last tunnel that the nodes accept, or 0.</param>
/// <param name="Sending">The tunnel through which they send, or 0 for plain text.</param>
/// <param name="IsRequired">They drop plain text, in both directions.</param>
internal sealed record TunnelState(int Oldest, int Newest, int Sending, bool IsRequired)
{
    public static TunnelState Off { get; } = new(0, 0, 0, IsRequired: false);

    public static TunnelState On { get; } = new(1, 1, 1, IsRequired: true);

    /// <summary>The start of the last rotation before the newest keys were made.</summary>
    public DateTimeOffset? Rotation { get; init; }

    internal bool IsOff => Newest == 0;

    internal IEnumerable<int> Tunnels => IsOff ? [] : Enumerable.Range(Oldest, Newest - Oldest + 1);

    /// <summary>The state after the next round. Null if this one is the goal.</summary>
    public TunnelState? Next(bool isWanted, DateTimeOffset? lastRotation) => isWanted ? TowardsOn(lastRotation) : TowardsOff();

    /// <summary>What every node does in the round that leads here.</summary>
    public string RoundFrom(TunnelState before)
    {
        if (IsRequired != before.IsRequired)
            return IsRequired ? "drops plain text" : "accepts plain text";
        if (Sending != before.Sending && Sending == 0)
            return "sends plain text";
        if (Sending != before.Sending)
            return before.Sending == 0 ? "sends through the tunnel" : "sends with its new key";
        if (Newest > before.Newest)
            return before.IsOff ? "accepts the tunnel" : "makes a new key";

        return IsOff ? "removes the tunnel" : "deletes its old key";
    }

    private TunnelState? TowardsOn(DateTimeOffset? lastRotation)
    {
        if (IsOff)
            return this with { Oldest = 1, Newest = 1, Rotation = lastRotation };
        if (Sending != Newest)
            return this with { Sending = Newest };
        if (Oldest != Newest)
            return this with { Oldest = Newest };
        if (!IsRequired)
            return this with { IsRequired = true };
        if (Rotation != lastRotation)
            return this with { Newest = Newest + 1, Rotation = lastRotation };

        return null;
    }

    private TunnelState? TowardsOff()
    {
        if (IsRequired)
            return this with { IsRequired = false };
        if (Sending != 0)
            return this with { Sending = 0 };

        return IsOff ? null : Off;
    }
}
