namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A step for users' own workflows. Publishing checks its inputs, and a workflow that has one suspends at an incident.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class GeneralStepAttribute : Attribute;
