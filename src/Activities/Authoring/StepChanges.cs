using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Authoring;

/// <summary>How your own activity changes something, and waits.</summary>
public static class StepChanges
{
    extension(ClusterScope scope)
    {
        /// <summary>
        /// Passes the safeguards, records the change and makes it. A plan only lists it, and later attempts leave it out.
        /// It fails if the function returns an HTTP response or a command's result that is no success.
        /// </summary>
        /// <param name="what">A sentence that differs from the step's other ones, such as "Register 'demo-worker-1'".</param>
        /// <param name="impact">What the change stops or deletes.</param>
        /// <param name="make">It runs again if the host crashes before the end of the attempt, so it must be safe to repeat.</param>
        public Task ChangeAsync(string what, Impact impact, Func<Task> make) => scope.ChangeAsync(what, impact, async () =>
        {
            var making = make();
            await making;
            if (making is Task<HttpResponseMessage> request)
                EnsureSuccess(await request, what);
            if (making is Task<CommandResult> command)
                (await command).EnsureSuccess();
            return "";
        });

        /// <summary>The same for a change that yields an ID. Later attempts get the stored ID, and a plan gets an empty one.</summary>
        public Task<string> ChangeAsync(string what, Impact impact, Func<Task<string>> make) => scope.Own.OnceAsync(what, async shown =>
        {
            if (ReadingTurn.Surrounds(scope.Context))
                throw new StepInputException(ReadingTurn.RefusalOf(scope.Context.Activity.Name ?? scope.Step));

            var node = impact.Node is null ? null : scope.NodeNamed(impact.Node).Name;
            if (impact != Impact.None)
                await Freeze.PassAsync(scope, node);
            if (impact.Verb == Verbs.Delete)
                await new DataLoss(shown, new Loss(LossKind.StoredObject, shown, $"{shown.TrimEnd('.')}.")).ConfirmAsync(scope);

            // A plan lists the harmless changes of a node's step under that node.
            if (impact == Impact.None && scope.Context.Activity is NodeActivity step)
                node = step.NodeIn(scope);
            return await scope.ChangeAsync([Change.Of(impact.Verb, Subjects.OwnChange, shown, node)], make) ?? "";
        });

        /// <summary>
        /// Ends the attempt unless the condition holds. The next attempt begins at the top, and survives a restart of the host.
        /// A plan assumes that the condition holds.
        /// </summary>
        /// <param name="waiting">What people read meanwhile, such as "The inventory does not list the node yet".</param>
        /// <param name="condition">Once it has held, it is not asked again.</param>
        public Task WaitUntilAsync(string waiting, Func<Task<bool>> condition) => scope.Own.OnceAsync(waiting, async shown =>
        {
            var lasts = await scope.ObserveAsync(async () => !await condition());
            scope.PostponeWhile(lasts, shown);
            return "";
        });
    }

    private static void EnsureSuccess(HttpResponseMessage response, string what)
    {
        using (response)
        {
            var status = response.StatusCode;
            if (!response.IsSuccessStatusCode)
                throw new HttpRequestException($"{what}: The server answered {status:D} {response.ReasonPhrase}.", null, status);
        }
    }
}
