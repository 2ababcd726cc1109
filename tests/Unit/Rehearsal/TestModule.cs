using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Machines;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Rehearsal.Tests;

internal sealed class TestModule(IMachines machines, Pace? pace = null) : IRehearsalModule
{
    public void AddServices(IServiceCollection services)
    {
        services.AddSingleton(machines);
        if (pace is not null)
            services.AddSingleton(pace);
    }

    public void MapRoutes(IEndpointRouteBuilder routes)
    {
    }
}
