using Elsa.Scheduling;
using Elsa.Workflows.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Masterplan.Activities.Composition.ElsaServer;

/// <summary>Changes two options of Elsa 3.8. They are found by their names, so a release without one of them needs no change.</summary>
internal static class ElsaSettings
{
    private static readonly string[] Strategies = ["SingletonStrategy", "CorrelatedSingletonStrategy", "CorrelationStrategy"];

    public static void Apply(IServiceCollection services)
    {
        // Elsa postpones each timer that is already due 50 ms more than the last, up to five minutes. Steps poll with such timers.
        var scheduling = typeof(ICronParser).Assembly.GetType("Elsa.Scheduling.Options.SchedulingOptions");
        var stagger = scheduling?.GetProperty("PastDueScheduleStaggerInterval");
        Change(services, scheduling, options => stagger?.SetValue(options, TimeSpan.Zero));

        // Elsa offers its strategies under these names, but reads only the names that are registered.
        var names = typeof(Elsa.Common.ITask).Assembly.GetType("Elsa.Common.Serialization.SerializationTypeOptions");
        var runtime = typeof(IWorkflowsProvider).Assembly;
        var strategies = Strategies.Select(name => runtime.GetType($"Elsa.Workflows.Runtime.ActivationValidators.{name}"));
        foreach (var strategy in strategies.OfType<Type>())
        {
            var alias = $"{strategy.FullName}, {runtime.GetName().Name}";
            Change(services, names, options => names!.GetMethod("RegisterTypeAlias")?.Invoke(options, [strategy, alias]));
        }
    }

    private static void Change(IServiceCollection services, Type? options, Action<object> change)
    {
        if (options is null)
            return;

        var step = Activator.CreateInstance(typeof(PostConfigureOptions<>).MakeGenericType(options), Options.DefaultName, change)!;
        services.AddSingleton(typeof(IPostConfigureOptions<>).MakeGenericType(options), step);
    }
}
