namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A step that takes its node out of service. An unattended run begins none in a freeze.</summary>
internal interface IDisruptsNode;
