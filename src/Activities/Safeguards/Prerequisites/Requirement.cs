using System.Reflection;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Safeguards.Prerequisites;

/// <param name="What">For the reference.</param>
/// <param name="Provider">The earlier step that meets the need. Null if no step does.</param>
/// <param name="FindLackAsync">Returns a sentence about what is missing, or null if nothing is.</param>
internal sealed record Requirement(string What, Type? Provider, Func<ClusterScope, Task<string?>> FindLackAsync)
{
    public string Advice => Provider is null ? "" : $"Put '{TitleOf(Provider)}' before this step.";

    public static string TitleOf(Type step) => step.GetCustomAttribute<ActivityAttribute>()!.DisplayName!;

    public async Task DemandAsync(ClusterScope scope)
    {
        if (await FindLackAsync(scope) is { } lack)
            throw new MissingStepException($"{lack} {Advice}".TrimEnd());
    }
}
