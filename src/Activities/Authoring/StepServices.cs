using System.Runtime.CompilerServices;
using k8s;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Authoring;

/// <summary>The values and clients of your own activity. In a plan, the clients refuse each request that may change something.</summary>
public static class StepServices
{
    extension(ClusterScope scope)
    {
        /// <summary>The client of this attempt. It obeys the host's rules for addresses, and a simulation answers its requests.</summary>
        public HttpClient Http => scope.Own.Http;

        /// <summary>The value of one of the step's inputs.</summary>
        public T? Get<T>(Input<T> input) => scope.Context.Get(input);

        /// <summary>Gives one of the step's outputs its value. Runs store outputs, so they must not contain a secret.</summary>
        public void Set<T>(Output<T> output, T value, [CallerArgumentExpression(nameof(output))] string name = "") =>
            scope.Context.Set(output, value, name.Split('.')[^1]);

        /// <summary>A secret that `masterplan secrets set` has stored for the cluster. The step's messages show it as ***.</summary>
        public string GetSecret(string name) =>
            scope.FindService<StandInSecret>()?.Value ?? new StepValues(scope.Context, scope.Cluster).Secret(name);

        /// <summary>Shows a warning in the run or the plan.</summary>
        public void AddWarning(string warning) => scope.Warn(scope.Own.Hide(warning));

        /// <summary>A client for a ready API server, with all rights. The step is retried while none is ready.</summary>
        public async Task<IKubernetes> GetKubernetesAsync() => (await scope.AnyApiServerAsync()).CreateClient(scope.CancellationToken);
    }
}

/// <summary>A simulation cannot know the names of the secrets that an activity reads, so it gives them all this value.</summary>
internal sealed record StandInSecret(string Value);
