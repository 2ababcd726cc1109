using Masterplan.Host.Pages.Clusters;
using Masterplan.Host.Pages.Forms;
using Masterplan.Host.Pages.Runs;
using Masterplan.Host.Pages.Timeline;

namespace Masterplan.Host.Pages;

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
