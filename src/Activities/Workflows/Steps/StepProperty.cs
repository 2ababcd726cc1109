namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A value that a step keeps between its attempts. Suspended runs contain its name, so that must not change.</summary>
internal sealed record StepProperty<T>(string Name);

/// <summary>The same, but stored as a string of JSON. An Elsa server returns such a string unchanged, but not an object.</summary>
internal sealed record JsonProperty<T>(string Name);

/// <summary>The only code that uses the untyped properties. One step may work on several nodes at once, so each access locks.</summary>
#pragma warning disable RS0030
internal static class StepProperties
{
    extension(ActivityExecutionContext step)
    {
        public T? Get<T>(StepProperty<T> property)
        {
            lock (step)
                return step.GetProperty<T>(property.Name);
        }

        public void Set<T>(StepProperty<T> property, T? value)
        {
            lock (step)
                step.SetProperty(property.Name, value);
        }

        public T? Get<T>(JsonProperty<T> property) => Parse<T>(step.Get(new StepProperty<string>(property.Name)));

        public void Set<T>(JsonProperty<T> property, T? value) => step.Set(new StepProperty<string>(property.Name), Format(value));
    }

    extension(WorkflowExecutionContext run)
    {
        public T? Get<T>(StepProperty<T> property) => run.GetProperty<T>(property.Name);

        public void Set<T>(StepProperty<T> property, T? value) => run.SetProperty(property.Name, value);

        public T? Get<T>(JsonProperty<T> property) => Parse<T>(run.GetProperty<string>(property.Name));

        public void Set<T>(JsonProperty<T> property, T? value) => run.SetProperty(property.Name, Format(value));
    }

    private static T? Parse<T>(string? json) => string.IsNullOrEmpty(json) ? default : JsonSerializer.Deserialize<T>(json);

    private static string Format<T>(T? value) => value is null ? "" : JsonSerializer.Serialize(value);
}
