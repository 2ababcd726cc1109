using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(Masterplan.Tests.Queue.QueueFramework))]

namespace Masterplan.Tests.Queue;

/// <summary>Makes a runner a worker of the queue that tests/Support/Queue/run names. Any other runner is xunit's own.</summary>
internal sealed class QueueFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly)
    {
        if (Environment.GetEnvironmentVariable("TEST_QUEUE") is not { Length: > 0 } folder)
            return base.CreateExecutor(assembly);

        var testAssembly = (IXunitTestAssembly)CreateDiscoverer(assembly).TestAssembly;
        return new Worker(testAssembly, folder);
    }

    private sealed class Worker(IXunitTestAssembly assembly, string folder) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions, CancellationToken cancellationToken)
        {
            var isShared = Environment.GetEnvironmentVariable("TEST_UNIT") == "case";
            var costs = Costs.Parse(File.ReadAllLines(Environment.GetEnvironmentVariable("TEST_COSTS")!));
            var queue = CaseQueue.Open(folder, testCases, costs, isShared);
            if (Environment.GetEnvironmentVariable("TEST_JOURNAL") is not { Length: > 0 } file)
                Environment.Exit(0);
            else
                await WorkAsync(new Journal(file, queue, executionMessageSink));

            async Task WorkAsync(Journal journal)
            {
                // A crash would lose the messages that still wait for their thread.
                executionOptions.SetValue(TestOptionsNames.Execution.SynchronousMessageReporting, true);
                Watchdog.Start(journal);
                var runner = isShared ? new OneByOne(queue) : XunitTestAssemblyRunner.Instance;
                await runner.Run(TestAssembly, queue.Waiting(), journal, executionOptions, cancellationToken);
            }
        }
    }

    /// <summary>Runs each case that no other worker has claimed, in the order of the queue.</summary>
    private sealed class OneByOne(CaseQueue queue) : XunitTestAssemblyRunner
    {
        protected override async ValueTask<RunSummary> RunTestCollections(XunitTestAssemblyRunnerContext ctxt, Exception? exception)
        {
            if (exception is not null)
                return await base.RunTestCollections(ctxt, exception);

            var summary = new RunSummary();
            foreach (var test in ctxt.TestCases)
            {
                if (!ctxt.CancellationTokenSource.IsCancellationRequested && queue.TryClaim(test.UniqueID))
                    summary.Aggregate(await RunTestCollection(ctxt, test.TestCollection, [test]));
            }

            return summary;
        }
    }
}
