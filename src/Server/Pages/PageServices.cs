using Masterplan.Server.Pages.Clusters;
using Masterplan.Server.Pages.Forms;
using Masterplan.Server.Pages.Runs;
using Masterplan.Server.Pages.Timeline;

namespace Masterplan.Server.Pages;

internal static class PageServices
{
    public static IServiceCollection AddConsole(this IServiceCollection services) => services
        .AddSingleton<StudioPackage>()
        .AddSingleton<NamedRuns>()
        .AddSingleton<RunsWithWork>()
        .AddSingleton<RunVerdicts>()
        .AddSingleton<OwnWorkflows>()
        .AddSingleton<ClusterActions>()
        .AddSingleton<ClusterTimeline>()
        .AddSingleton<SpecChoices>()
        .AddSingleton<OverviewReader>()
        .AddSingleton<NodeUsages>()
        .AddSingleton<ClusterReader>()
        .AddSingleton<Rejections>()
        .AddSingleton<PastRuns>()
        .AddSingleton<TimelineReader>()
        .AddSingleton<RunListReader>()
        .AddSingleton<RunReader>();
}
