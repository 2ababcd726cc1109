using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>
/// What drains need from the gate, which lies above them.
/// The caller must not hold a node.
/// </summary>
internal interface IGate
{
    /// <summary>Notes the run's baseline, unless it has one. Done once that is done.</summary>
    Task<Progress> NoteBaselineAsync(ClusterScope scope);

    /// <summary>A node that works again since the baseline has no excuse at its gate. A drain does this by itself.</summary>
    Task ForgetHealedAsync(ClusterScope scope);

    /// <summary>Also cordons the other workers that are cut off. Done once the drain may begin.</summary>
    Task<Progress> PrepareDrainAsync(ClusterScope scope, string node);

    /// <summary>The workers that a drain would cordon.</summary>
    Task<IReadOnlyDictionary<string, CutOff>> FindCutOffAsync(ClusterScope scope);
}

/// <summary>Why a worker is cut off. The warning names its first fault.</summary>
internal sealed record CutOff(string Warning, bool IsOnlyOfKubeProxy);
