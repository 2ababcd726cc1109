using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Clusters.Records;

internal static class PassingStates
{
    /// <summary>The instance will run without another order.</summary>
    public static bool IsBooting(this InstanceState state) =>
        state is InstanceState.Starting or InstanceState.Rebooting or InstanceState.Resetting;

    /// <summary>The machine may answer. The cloud stops or reboots it only while it is running.</summary>
    public static bool IsPoweredOn(this InstanceState state) =>
        state is InstanceState.Running or InstanceState.Migrating or InstanceState.Rebooting;
}
