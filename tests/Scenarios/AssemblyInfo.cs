// All tests share one thread. The second one works while the first waits for kubectl.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.All, MaxThreads = 2)]
