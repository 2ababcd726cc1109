namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A step whose whole work is recorded as changes. If it makes none and waits for nothing, it is shown as skipped.</summary>
internal interface IOnlyChanges;
