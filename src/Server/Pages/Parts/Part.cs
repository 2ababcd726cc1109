using Masterplan.Operations.Access;
using Microsoft.AspNetCore.Components;

namespace Masterplan.Server.Pages.Parts;

/// <summary>The base of all components.</summary>
public abstract class Part : ComponentBase
{
    [CascadingParameter]
    protected HttpContext Http { get; set; } = null!;

    protected bool IsOperator => Http.User.IsAtLeast(AccessRole.Operator);

    protected bool IsAdmin => Http.User.IsAtLeast(AccessRole.Admin);

    /// <summary>Null stands for all clusters.</summary>
    protected bool MayChange(string? cluster) => IsOperator && Http.User.AsCaller()!.RefusalOf(cluster ?? "") is null;
}

/// <summary>Cascades while a live page is streamed. Sections then add themselves to it, and are rendered one by one.</summary>
internal sealed class CollectedSections : List<(string Id, RenderFragment Content)>;
