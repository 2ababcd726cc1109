using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>How a step waits. A plan assumes that each wait ends, and continues with what the step does next.</summary>
internal static class ScopeWaits
{
    extension(ClusterScope scope)
    {
        public Progress Wait(Func<Progress> look) => scope.Preview is null ? look() : Progress.Done;

        public Progress WaitWhile(bool lasts, Progress waiting) => scope.Wait(() => lasts ? waiting : Progress.Done);

        /// <summary>For code that cannot return a result. It ends the attempt with <see cref="NotYetException"/>.</summary>
        public void PostponeWhile(bool lasts, string waiting)
        {
            if (lasts && scope.Preview is null)
                throw new NotYetException(waiting);
        }

        public async Task<Progress> WaitAsync(Func<Task<Progress>> look) => await scope.ObserveAsync(look) ?? Progress.Done;

        /// <summary>For a look that returns the reason for the wait, or null at its end.</summary>
        public Task<string?> WaitAsync(Func<Task<string?>> look) => scope.ObserveAsync(look);

        /// <summary>For a look that throws while the wait lasts.</summary>
        public Task WaitAsync(Func<Task> look) => scope.Preview is null ? look() : Task.CompletedTask;

        /// <summary>Reads a state that depends on the run's earlier changes. A plan has made none, and gets the default value.</summary>
        public async Task<T?> ObserveAsync<T>(Func<Task<T>> read) => scope.Preview is null ? await read() : default;
    }
}
