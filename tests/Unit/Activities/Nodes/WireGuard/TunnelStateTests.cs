using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.WireGuard;

namespace Masterplan.Activities.Tests.Nodes.WireGuard;

public sealed class TunnelStateTests
{
    private static readonly DateTimeOffset Rotation = new(2027, 3, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(false, true, false, "accepts the tunnel, sends through the tunnel, drops plain text")]
    [InlineData(false, true, true, "accepts the tunnel, sends through the tunnel, drops plain text")]
    [InlineData(true, false, false, "accepts plain text, sends plain text, removes the tunnel")]
    [InlineData(true, true, true, "makes a new key, sends with its new key, deletes its old key")]
    [InlineData(true, true, false, "")]
    [InlineData(false, false, true, "")]
    public void Each_change_takes_three_rounds(bool isOn, bool isWanted, bool isRotated, string expected)
    {
        var (state, rounds) = (isOn ? TunnelState.On : TunnelState.Off, new List<string>());

        while (state.Next(isWanted, isRotated ? Rotation : null) is { } next)
        {
            rounds.Add(next.RoundFrom(state));
            state = next;
        }

        string.Join(", ", rounds).ShouldBe(expected);
    }

    /// <summary>The spec may change, and a rotation may begin, after any round.</summary>
    [Fact]
    public void Nodes_in_neighbouring_states_reach_each_other()
    {
        var states = new List<TunnelState> { TunnelState.Off };
        for (var index = 0; index < states.Count; index++)
        {
            var state = states[index];
            TunnelState?[] following = [state.Next(false, null), state.Next(true, Rotation), state.Next(true, Rotation.AddDays(1))];
            foreach (var next in following.OfType<TunnelState>().Where(next => next.Newest < 4))
            {
                (Reaches(state, next) && Reaches(next, state) && Reaches(next, next)).ShouldBeTrue($"{state} and {next}");
                next.Tunnels.Select(NetworkRules.WireGuardPortOf).ShouldBeUnique();
                TunnelFiles.StateIn(TextOf(next)).ShouldBe(next with { Rotation = null });
                if (!states.Contains(next))
                    states.Add(next);
            }
        }

        states.Count.ShouldBeGreaterThan(20);

        static bool Reaches(TunnelState from, TunnelState to) =>
            from.Sending == 0 ? !from.IsRequired && !to.IsRequired : to.Tunnels.Contains(from.Sending);

        static string TextOf(TunnelState state) => System.Text.Encoding.UTF8.GetString(TunnelFiles.Settings(new(), state, []).Content.Span);
    }
}
