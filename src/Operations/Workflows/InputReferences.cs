using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Workflows;

/// <summary>How an input takes references such as ${input:NAME}.</summary>
internal enum ReferenceUse
{
    /// <summary>It is no text, or it is needed before a run exists.</summary>
    None,

    /// <summary>The runtime expands all references but those to secrets.</summary>
    ByRuntime,

    /// <summary>The step expands them, and escapes each value for its place. People see the result, so it takes no secret.</summary>
    ByStep,

    /// <summary>The same, with secrets.</summary>
    WithSecrets,
}

/// <summary>Every text input takes references. This table has the exceptions, and the steps that expand their own.</summary>
internal static class InputReferences
{
    private static readonly Type[] Texts =
    [
        typeof(string), typeof(Uri), typeof(object), typeof(List<string>), typeof(ICollection<string>),
        typeof(IDictionary<string, string>), typeof(IDictionary<string, object>),
    ];

    /// <summary>Scripts have their own syntax. The other editors name ports and outputs, which the drawing needs.</summary>
    private static readonly string[] OtherEditors =
        [InputUIHints.CodeEditor, InputUIHints.DynamicOutcomes, InputUIHints.OutcomePicker, InputUIHints.OutputPicker];

    /// <summary>By the class that declares the inputs.</summary>
    private static readonly Dictionary<Type, (ReferenceUse Use, string[] Inputs)[]> OfSteps = new()
    {
        [typeof(HttpRequestActivity)] =
        [
            (ReferenceUse.WithSecrets, ["Url", "Content", "Authorization", "RequestHeaders"]),
            (ReferenceUse.ByStep, ["Method", "ContentType"]),
        ],
        [typeof(RunCommand)] = [(ReferenceUse.WithSecrets, ["Command", "Arguments", "Environment"])],
        [typeof(RunJob)] =
        [
            (ReferenceUse.WithSecrets, ["Command", "Environment"]),
            (ReferenceUse.ByStep, ["Image", "Namespace", "ServiceAccount"]),
        ],
        [typeof(ApplyObjects)] = [(ReferenceUse.WithSecrets, ["Manifest"]), (ReferenceUse.ByStep, ["Namespace"])],
        [typeof(ObjectSelection)] = [(ReferenceUse.ByStep, ["Kind", "Namespace", "ObjectName", "Label", "Field"])],
        [typeof(GetObjects)] = [(ReferenceUse.ByStep, ["KeepFields"])],
        [typeof(WaitForCondition)] = [(ReferenceUse.ByStep, ["Condition"])],
        [typeof(NodeSelection)] = [(ReferenceUse.ByStep, ["Pool", "Label", "Names"])],
        [typeof(ForEachCluster)] = [(ReferenceUse.ByStep, ["Names"])],
        [typeof(SetPoolSize)] = [(ReferenceUse.ByStep, ["Pool"])],
        [typeof(RunOperation)] = [(ReferenceUse.ByStep, ["Inputs"])],
        [typeof(Notify)] = [(ReferenceUse.ByStep, ["Subject", "Message", "Cause"])],
        [typeof(WaitForApproval)] = [(ReferenceUse.ByStep, ["Subject", "Plan"])],
        [typeof(WriteHttpResponse)] = [(ReferenceUse.ByStep, ["Content", "ContentType", "ResponseHeaders"])],
        [typeof(WriteLine)] = [(ReferenceUse.ByStep, ["Text"])],
        [typeof(Fault)] = [(ReferenceUse.ByStep, ["Message"])],
        [typeof(FailRun)] = [(ReferenceUse.ByStep, ["Message"])],
    };

    public static ReferenceUse UseOf(ActivityDescriptor step, InputDescriptor input)
    {
        foreach (var (use, inputs) in OfSteps.GetValueOrDefault(input.Property?.DeclaringType ?? step.ClrType) ?? [])
        {
            if (inputs.Contains(input.Name))
                return use;
        }

        var isText = input.IsWrapped && Texts.Contains(input.Type) && !OtherEditors.Contains(input.UIHint);
        var isOfTrigger = step.Kind == ActivityKind.Trigger && step.ClrType != typeof(Event);
        return isText && !isOfTrigger ? ReferenceUse.ByRuntime : ReferenceUse.None;
    }
}
