namespace Masterplan.Host.Tests.Layers;

/// <summary>
/// The order of the folders in each project. A folder uses only itself and folders on lower lines.
/// A subfolder that is not listed belongs to the layer of its parent.
/// </summary>
internal static class LayerOrder
{
    private static readonly Dictionary<string, string> Drawings = new()
    {
        ["src/Server"] = """
            Exports
            Composition
            Formats  Takeovers
            Pages
            Api
            Elsa  Autoscaler
            SignIn
            """,
        ["src/Operations"] = """
            Hooks
            Schedules  Monitoring/Nodes  Clusters/Selftest  Clusters/LoadBalancers
            Monitoring/Notifications  Monitoring/Support  Monitoring/Doctor
            Monitoring/Status
            Clusters/Apply
            Plans  Clusters/Upgrades  Clusters/Autoscaling
            Steering  Clusters/Workers
            Clusters/Bootstrap  Clusters/Teardown  Clusters/Masters  Clusters/Leaving
            Clusters/Backups  Clusters/Certificates  Clusters/Reboots  Clusters/Health  Clusters/Runbooks  Triggers
            Runs/Goals
            Runs/Reservations  Runs/Webhooks
            Runs  Workflows
            Catalog
            Runs/Incidents  Approvals  Messaging
            Access
            Setup
            """,
        ["src/Activities"] = """
            Authoring  Composition  Workflows/Compatibility
            Migrations
            Backups/Recovery  Backups/Undeletion  Cloud/Selftest  Health/Diagnosis  Safeguards/Prerequisites
            Clusters/Bootstrap  Backups/Drills  Workflows/Runbooks
            Safeguards/Frames
            Cloud/Provisioning  Upgrades  Health/Repair  Safeguards/Gates
            Health
            Safeguards/Approvals  Certificates/Rotation
            Backups
            Clusters/Plans  Kubernetes/Applications  Safeguards/Cleanup  Clusters/Apply  Nodes/Settings
            Safeguards/Interlocks  Nodes/Driver  Nodes/Reboots
            Nodes/Drains
            ControlPlane/Masters  Nodes/Workers  Kubernetes/Ingress  Workflows/Hooks
            Kubernetes/AddOns  Certificates
            Kubernetes/Workloads
            Kubernetes
            ControlPlane/Etcd  Cloud
            Nodes  Health/Notifications  Safeguards/Coordination
            Workflows/Scopes
            Safeguards/Reservations  Certificates/KeyRings
            Clusters/Records
            Certificates/Keys
            Clusters/Specs
            Workflows/Steps
            """,
        ["src/Runtime"] = """
            Hosting
            Runs
            Previews
            Execution
            Activities
            Definitions
            Store
            Authoring
            Json
            """,
    };

    public static IEnumerable<string> Projects => Drawings.Keys;

    /// <summary>The height of each layer, by its path in the repository.</summary>
    public static Dictionary<string, int> Of(string project) => (
        from line in Drawings[project].Split('\n').Reverse().Index()
        from name in line.Item.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select ($"{project}/{name}", line.Index))
        .ToDictionary();

    /// <summary>The innermost layer that contains the folder. A folder outside all layers stands for itself.</summary>
    public static string Around(string folder) => Projects
        .SelectMany(project => Of(project).Keys)
        .Where(layer => $"{folder}/".StartsWith($"{layer}/", StringComparison.Ordinal))
        .MaxBy(layer => layer.Length) ?? folder;
}
