using System.Runtime.ExceptionServices;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.AddOns;

[Activity("Masterplan", "Kubernetes",
    "Applies the add-ons that the spec asks for, and removes those that it switches off.",
    DisplayName = "Install add-ons")]
[Needs(Need.ControlPlane, Need.PodNetwork)]
public sealed class InstallAddOns : ClusterActivity, IPreviewed, IOnlyChanges
{
    private const string BeforeWorkers = "before-workers";
    private const string AfterWorkers = "after-workers";
    private const string WithCertificates = "with-certificates";
    private static readonly StepProperty<string> DoneProperty = new("AddOnsDone");

    [Input(DisplayName = "Add-ons", UIHint = InputUIHints.DropDown, DefaultValue = AfterWorkers,
        Options = new[] { BeforeWorkers, AfterWorkers, WithCertificates },
        Description = "Those that workers need to join, all others, or those that have a certificate.")]
    public Input<string> AddOns { get; set; } = new(AfterWorkers);

    /// <summary>
    /// An add-on that fails does not hold up the others, so that a skip of the step leaves out only that one.
    /// </summary>
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var done = (scope.Context.Get(DoneProperty) ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .ToList();
        var left = Chosen(scope).Where(addOn => !done.Contains(addOn.Name)).ToList();
        var api = await scope.AnyApiServerAsync();
        var (progress, faults) = (Progress.Done, new List<MasterplanException>());
        foreach (var addOn in left)
        {
            try
            {
                if (await AddOnInstaller.AdvanceAsync(scope, api, addOn) is { IsDone: false } waiting)
                    progress = waiting;
                else
                    done.Add(addOn.Name);
            }
            catch (NotYetException wait)
            {
                progress = wait.Progress;
            }
            catch (MasterplanException fault)
            {
                faults.Add(fault);
            }
        }

        scope.Context.Set(DoneProperty, string.Join(',', done));
        if (faults.Find(fault => fault.IsTransient) is { } transient)
            ExceptionDispatchInfo.Throw(transient);
        if (progress.IsDone && faults.Count > 0)
            ExceptionDispatchInfo.Throw(faults[0]);
        return progress;
    }

    private IEnumerable<AddOn> Chosen(ClusterScope scope) => scope.Context.Get(AddOns) switch
    {
        BeforeWorkers => AddOn.All.Where(addOn => addOn.PrecedesWorkers),
        AfterWorkers => AddOn.All.Where(addOn => !addOn.PrecedesWorkers),
        WithCertificates => AddOn.All.Where(addOn => addOn.CertificateFor(scope.Plan) is not null),
        var other => throw new ConfigurationException("The step", "addOns",
            $"'{other}' is not one of {BeforeWorkers}, {AfterWorkers}, {WithCertificates}."),
    };
}
