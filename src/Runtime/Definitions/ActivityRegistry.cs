using System.Reflection;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Assemblies;

namespace Masterplan.Runtime.Definitions;

/// <summary>The program's activities, those of the activity folder, and the workflows that can be embedded.</summary>
internal sealed class ActivityRegistry(IEnumerable<ActivitySource> sources, ActivityFolder folder, WorkflowActivities workflows)
    : IActivityRegistry
{
    private readonly Dictionary<string, ActivityDescriptor> _byName = Index(sources);

    public IReadOnlyCollection<ActivityDescriptor> Descriptors => [.. _byName.Values, .. folder.Descriptors, .. workflows.Descriptors];

    public ActivityDescriptor? Find(string typeName) =>
        _byName.GetValueOrDefault(typeName) ?? folder.Find(typeName) ?? workflows.Find(typeName);

    private static Dictionary<string, ActivityDescriptor> Index(IEnumerable<ActivitySource> sources)
    {
        var byName = new Dictionary<string, ActivityDescriptor>();
        foreach (var type in sources.SelectMany(source => source.Types).Distinct())
        {
            var descriptor = ActivityDescriptors.Of(type);
            if (!byName.TryAdd(descriptor.TypeName, descriptor))
                throw new InvalidOperationException(
                    $"Activity type '{descriptor.TypeName}' is defined by both {byName[descriptor.TypeName].ClrType} and {type}.");
        }

        return byName;
    }
}

internal sealed record ActivitySource(IReadOnlyList<Type> Types)
{
    public static ActivitySource Of(Assembly assembly) => new(assembly.GetTypes()
        .Where(type => type is { IsAbstract: false, IsGenericTypeDefinition: false } && type.IsVisible
            && typeof(Activity).IsAssignableFrom(type) && ActivityDescriptor.ConstructorOf(type) is not null)
        .ToList());
}

public interface IActivityRegistry
{
    IReadOnlyCollection<ActivityDescriptor> Descriptors { get; }

    ActivityDescriptor? Find(string typeName);
}
