namespace Masterplan.Runtime.Authoring;

/// <summary>An activity with steps that no definition contains. It evaluates its inputs only before them.</summary>
public interface IComposite
{
    /// <summary>The same objects on each call. Their ids get the activity's id as a prefix.</summary>
    IEnumerable<Activity> Steps { get; }

    /// <summary>Whether a step inside this activity may leave a required input empty.</summary>
    bool Supplies(Activity step, string input);

    /// <summary>Schedules the first steps. A preview calls it after its visit of the activity.</summary>
    ValueTask ScheduleAsync(ActivityExecutionContext context);
}

/// <summary>Elsa's designer shows only the ports that have it. Ours shows all.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class PortAttribute : Attribute;
